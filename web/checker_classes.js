// How the checker's page (checker.js) names a class: by a key, or by typing its name.
// Invariant: no name begins with another class's key, and if any class must be typed, none has a key. So typing never answers a case halfway.

const DIGIT_KEYS = [...'1234567890'];
const DIGITS = ['zero', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];
export const FEW_CLASSES = 10;

const plain = (text) => text.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
const wordsOf = (text) => plain(text.replace(/(\p{Ll})(\p{Lu})/gu, '$1 $2')).split(/[^\p{L}\p{N}]+/u).filter(Boolean);

/** A class that is a digit or a letter has that as its key. If they are few, the others get the free digits, unless they begin with one. @param {string[]} classes */
export function classKeys(classes) {
  const starts = classes.map((name) => [plain(name), ...wordsOf(name).filter((word) => /^\D/.test(word))].map((word) => word[0]));
  const isFree = (key, owner) => starts.every((letters, c) => c === owner || !letters.includes(key));
  const own = classes.map((name) => name.toLowerCase()).map((name) => (DIGITS.includes(name) ? String(DIGITS.indexOf(name)) : name))
    .map((key, c, all) => /^[a-z\d]$/.test(key) && all.indexOf(key) === c && isFree(key, c) && key);
  const free = DIGIT_KEYS.filter((key) => classes.length <= FEW_CLASSES && !own.includes(key) && isFree(key));
  const keys = own.map((key, c) => key || (DIGIT_KEYS.includes(starts[c][0]) ? undefined : free.shift()));
  return keys.every(Boolean) ? keys : keys.map(() => undefined);
}

/** The classes whose names have all typed words, in any order, the best first. @param {string[]} classes @param {string} typed */
export function findClasses(classes, typed) {
  const wanted = wordsOf(typed);
  const rank = (name) => {
    const words = wordsOf(name);
    if (name === typed.trim()) return 0;
    if (plain(name) === plain(typed.trim())) return 1;
    if (wanted.length === 0) return typed.trim() !== '?' && name.includes(typed.trim()) ? 2 : Infinity;
    if (wanted.every((part) => words.includes(part))) return 2;
    if (wanted.every((part) => words.some((word) => word.startsWith(part)))) return plain(name).startsWith(wanted[0]) ? 3 : 4;
    return wanted.every((part) => words.join('').includes(part)) ? 5 : Infinity;
  };
  return classes.map((name, c) => ({ c, rank: rank(name), size: name.length })).filter((it) => it.rank < Infinity)
    .sort((a, b) => a.rank - b.rank || a.size - b.size).map(({ c }) => c);
}
