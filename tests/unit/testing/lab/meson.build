foreach name : ['check', 'lists', 'models', 'pools', 'sensors', 'wager']
  test(name, executable('test_lab_' + name, 'test_' + name + '.c', dependencies: [lab_dep, cmocka]),
    suite: ['lab'] + (name == 'pools' ? [] : ['slow']))
endforeach
lab_sieges = executable('test_lab_sieges', 'test_sieges.c', dependencies: [lab_dep, cmocka])
foreach members : ['4', '7', '10', '16']
  test('sieges of ' + members, lab_sieges, args: members, suite: ['lab', 'slow'] + (members in ['10', '16'] ? ['release'] : []))
endforeach
lab_choosers = executable('test_lab_choosers', 'test_choosers.c', dependencies: [lab_dep, cmocka])
test('choosers', lab_choosers, suite: ['lab', 'slow'])
test('choosers at length', lab_choosers, args: '500', suite: ['lab', 'slow', 'release'])
test('opponents', executable('test_lab_opponents', 'test_opponents.c', dependencies: [lab_dep, cmocka]), suite: ['lab', 'slow'])
