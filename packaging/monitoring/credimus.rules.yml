# Alerts for Prometheus. Each description says what has happened and what to do. DIR is the member's directory.
#
# They go by `job="credimus"`; name the scrape job so, or put in your own. One group of members a Prometheus: rules that
# compare members compare all that they see.
groups:
  - name: credimus
    rules:
      - alert: CredimusMemberDown
        expr: up{job="credimus"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: >-
            The member is stopped, hangs, or can't be reached from here. If it exited, its last log line says why. The
            group continues as long as a quorum is up.
      - alert: CredimusDiverged
        expr: credimus_diverged == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has diverged from the other members"
          description: >-
            A quorum certified a different state, so this member has stopped. Suspect faulty memory, a faulty disk, a
            different version or, under old rules, a dishonest member. Keep its directory, make a `credimus debug
            bundle`, and recover it on other hardware. See docs/operate/backup.md.
      - alert: CredimusMisbehaviourProven
        expr: max by (member, name) (credimus_misbehaviour_proofs) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.name }} is proven to have misbehaved"
          description: >-
            A member no longer counts. `credimus members DIR` gives the reason, and `credimus proof list DIR` the
            conflicting signatures. Contact its operator, and assume a lie until you know better. Other causes are two
            processes that share a key, an old directory started without `--recover`, a stolen key, and faulty hardware.
      - alert: CredimusLaneForked
        expr: max by (member, name) (credimus_lane_forked) == 1
        labels:
          severity: critical
        annotations:
          summary: The lane of {{ $labels.name }} has forked
          description: >-
            A member signed two different batches with one number, and the group takes no more from it. Proceed as for
            CredimusMisbehaviourProven.
      - alert: CredimusStalled
        expr: credimus_outstanding_batches > 0 and increase(credimus_blocks_total[10m]) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has batches that are not being ordered"
          description: >-
            This member's reports are not being ordered. If few links are up, it is cut off; otherwise fewer than a
            quorum are voting. Bring members back. What was acknowledged is safe.
      - alert: CredimusLaneWaiting
        expr: credimus_lane_waiting_seconds > 60 unless credimus_partition_level == 3
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has evidence that its peers are not accepting"
          description: >-
            The member hears its peers, but its reports have waited for a minute. The usual causes are a wrong clock, or
            members that are still recovering.
      - alert: CredimusLaneClosed
        expr: credimus_lane_closed == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} can't sign evidence"
          description: >-
            The member's ledger was lost or outdated, so it can't sign reports until its lane is renewed. That takes
            seconds, unless the group is stalled or on rules 1.
      - alert: CredimusClockWrong
        expr: >-
          abs((credimus_clock_seconds - timestamp(credimus_clock_seconds))
          - scalar(quantile(0.5, credimus_clock_seconds - timestamp(credimus_clock_seconds)))) > 0.5
          or credimus_lane_ahead_seconds > 0.5
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} is wrong, or was, by {{ $value | humanizeDuration }}"
          description: >-
            A fast clock delays the member's own reports, and a slow one delays everyone else's. Run NTP and correct the
            clock gradually. If it has already been corrected, the alert says how long new reports may have to wait. See
            docs/operate/clocks.md.
      - alert: CredimusNotCertified
        expr: credimus_height > credimus_final_height and changes(credimus_final_height[10m]) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has blocks that are not being certified"
          description: >-
            Too few members sign, so followers keep their old list. `credimus show DIR QUESTION --read final` names the
            missing signers.
      - alert: CredimusPartition
        expr: credimus_partition_level >= 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot reach a large part of the group (level {{ $value }})"
          description: >-
            Many members are missing. Check the network, and whether they are running. The group recovers by itself when
            they return. Until then, certificates may need more signatures.
      - alert: CredimusThresholdRaised
        expr: max(credimus_threshold_raised) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Certificates have needed the raised threshold for an hour
          description: >-
            So many members report a partition that certificates need more signatures. This ends about 30 s after they
            reconnect, or once the same members have been away for an hour.
      - alert: CredimusPeerSilent
        expr: credimus_peer_silence_seconds > 600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not heard from {{ $labels.name }} for {{ $value | humanizeDuration }}"
          description: >-
            A peer has been silent for ten minutes. If several members report it, the peer is down. If only one does,
            check the firewall.
      - alert: CredimusBehind
        expr: scalar(max(credimus_height)) - credimus_height > 10
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} heights behind"
          description: >-
            The member is at a lower height than the others. If the gap grows, its disk is too slow or no peer is
            answering.
      - alert: CredimusRecovering
        expr: credimus_recovering == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is still recovering"
          description: >-
            The member has lost part of its ledger, and waits for replies from a quorum. Make sure that the others are
            up. If the status says TOO MANY FORGOT AT ONCE, the group needs a successor. See docs/operate/backup.md.
      - alert: CredimusDiskLow
        expr: credimus_disk_low == 1 and credimus_disk_full == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is low on disk space and refuses evidence"
          description: >-
            Less than 64 MiB is free, so the member refuses reports with 507, and hosts keep their bans in their spools.
            Free some space, or stop it and move the directory. `unban`, `unblock`, `retract`, `source remove`, `token
            revoke` and votes on members still work.
      - alert: CredimusDiskFull
        expr: credimus_disk_full == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is paused: its disk is full"
          description: >-
            A write failed for lack of space. The member pauses, and resumes once you free some. Never delete a
            `ledger.db*` file to make room. You can still lift a ban, free an address on your hosts and revoke a token.
            These take their room from the file `reserve`, which is enough for at least eight of them. The group hears
            of them once there is space.
      - alert: CredimusEngineDown
        expr: credimus_engine_down == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} gets no blocks from its CometBFT node"
          description: >-
            The member's CometBFT node is not connected, or has brought no block for 20 s although the others are ahead.
            The member does not vote, and its answers grow old. See docs/operate/cometbft.md.
      - alert: CredimusFramesRefused
        expr: rate(credimus_frames_refused_total[5m]) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is refusing frames from a peer"
          description: >-
            A peer is sending invalid messages. The log names it and the reason: a different version, a clock far ahead,
            or an attack.
      - alert: CredimusSuspected
        expr: max by (member, name) (credimus_member_suspicion) > 0.5
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} is under suspicion ({{ $value }})"
          description: >-
            A member's readings or judgements deviate from the others', and count for less while they do. Lists are not
            affected. `credimus members DIR` names the detector. A broken sensor looks like a liar, so ask its operator.
      - alert: CredimusListHeldBack
        expr: max by (topic, member, name) (credimus_topic_held_back_ratio) > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} holds back {{ $value | humanizePercentage }} of {{ $labels.topic }}"
          description: >-
            One member's objections hold back more than a twentieth of a list. It may have found a bad feed, or be
            shielding an attacker, so look at `credimus objections` and ask its operator. `--disputed` puts those
            entries back into your own list.
      - alert: CredimusListBudget
        expr: >-
          max by (topic, member, name) (credimus_topic_holes_used_ratio) > 0.8
          or max by (topic, member, name) (credimus_topic_resting_used_ratio) > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} has used {{ $value | humanizePercentage }} of a budget in {{ $labels.topic }}"
          description: >-
            A member has used four fifths of its budget for exceptions or for resting entries. `credimus members` shows
            which. Beyond the budget, some of its reports stop counting. If its sources are sound, a quorum raises all
            budgets of the list with `--objections`.
      - alert: CredimusListBlanket
        expr: >-
          max by (topic, member, name) (credimus_topic_covered_ipv4) > 2 ^ 26
          or max by (topic, member, name) (credimus_topic_covered_ipv6_48s) > 2 ^ 29
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} reports a large part of the internet in {{ $labels.topic }}"
          description: >-
            A member reports networks with more than a sixty-fourth of IPv4, or more than an IPv6 /19. It is a witness
            of whatever the others report there, so entries take one witness fewer. That can also use up their budgets.
            Ask its operator.
      - alert: CredimusSourceStale
        expr: credimus_source_stale == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the {{ $labels.kind }} {{ $labels.source }} of {{ $labels.instance }} is stale"
          description: >-
            An import, feed or host has had no success for days, and its old reports still count. Look at its timer, or
            at the host. If it is gone for good, run `credimus source remove`.
      - alert: CredimusSourceFailing
        expr: credimus_source_failing{kind!="host"} == 1 unless credimus_source_stale == 1
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "the {{ $labels.kind }} {{ $labels.source }} of {{ $labels.instance }} keeps failing"
          description: >-
            Every run of an import or feed has failed for six hours. `credimus status` has the last cause.
      - alert: CredimusListStale
        expr: credimus_source_list_stale == 1 unless on (job, instance, topic, source) credimus_source_stale == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.list }} does not count in the feed {{ $labels.source }} of {{ $labels.instance }}"
          description: >-
            One of a feed's public lists has no good copy from the last two days, so fewer attackers are blocked.
            `credimus status` says why. If its publisher has given up, take it out of the set. See
            docs/use/public-lists.md.
      - alert: CredimusHostOverBounds
        expr: credimus_host_over_bounds == 1
        labels:
          severity: warning
        annotations:
          summary: "the host {{ $labels.host }} of {{ $labels.instance }} goes beyond its bounds ({{ $labels.reason }})"
          description: >-
            A host has reported or lifted more than its token may. Raise its bounds if you expect that of it. Otherwise
            treat it as broken into. `credimus_host_refused_total` counts its refused lines. See docs/use/report.md.
      - alert: CredimusFollowerSilent
        expr: time() - max by (job, topic, token) (credimus_follower_last_visit_seconds) > 900
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.token }} has stopped following {{ $labels.topic }}"
          description: >-
            No follower with this token has asked any member for changes for 15 minutes. If it is retired, revoke the
            token. Otherwise its firewall has an old list.
      - alert: CredimusBansStopped
        expr: credimus_cause{cause=~"file_unusable|outdated|nobody_remembers|memory_lost|uncertifiable|key_copied|ledger_conflicts|convicted|state_full|clock_in_doubt|clock_behind"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not pass bans on ({{ $labels.cause }})"
          description: >-
            The member can't take bans, or can't get them into the group's list. `credimus status` names the cause and
            the way out. While `sightings.db` can't be used, hosts keep their bans in their spools, and still get the
            allow list and objections.
      - alert: CredimusBansNotApplied
        expr: credimus_cause{cause=~"follower_failing|host_silent"} == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "a follower of {{ $labels.instance }} does not apply its list ({{ $labels.cause }})"
          description: >-
            A follower with a token says that a part of it fails, or has kept asking for the same changes for half a
            minute. Or a host has not asked for 15 minutes. `credimus status` names it. Look at its log, or revoke its
            token if it is retired.
      - alert: CredimusJuryStalled
        expr: credimus_cause{cause="jury_stalled"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "cases are stalled in a jury of {{ $labels.instance }}"
          description: >-
            Cases have lacked their quorum for over a window, and no table has them. `credimus status` says for whom they
            wait. A jury with a deadline seals them as undecided.
      - alert: CredimusJuryInquorate
        expr: credimus_cause{cause="jury_inquorate"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "cases end without a quorum in a jury of {{ $labels.instance }}"
          description: >-
            These cases got no verdict. `credimus status` says whose ballots they lacked. If those members are only late,
            the jury needs a longer deadline.
      - alert: CredimusJuryBoundBroken
        expr: credimus_cause{cause="check_broken"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a spot check has found a bound broken in a jury of {{ $labels.instance }}"
          description: >-
            The jury's immediate verdicts are wrong more often than it promises. Its checked tables keep their bound, so act on
            those until the members have renewed their known answers.
      - alert: CredimusSpotCheckWaits
        expr: credimus_cause{cause="check_waits"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a spot check waits in a jury of {{ $labels.instance }}"
          description: >-
            It lapses unless it is final in time. `credimus status` says for whom it waits.
      - alert: CredimusSpotCheckLapsed
        expr: credimus_cause{cause="check_lapsed"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a spot check has lapsed in a jury of {{ $labels.instance }}"
          description: >-
            Its cases get no checked table. Ask its checker why, since a lapse can hide a bad result.
      - alert: CredimusSpotCheckOverdue
        expr: credimus_cause{cause="check_overdue"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a jury of {{ $labels.instance }} goes unchecked"
          description: >-
            Cases have waited for a spot check for longer than one may take, and no checker has opened it.
      - alert: CredimusSpotCheckDiffers
        expr: credimus_cause{cause="check_differs"} == 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} computes another result of a spot check"
          description: >-
            Either that machine is faulty, or a third of the members lie. Verify the check's certificate with its ballots on another machine.
      - alert: CredimusSpotCheckLacksBallots
        expr: credimus_cause{cause="check_no_ballots"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a spot check of {{ $labels.instance }} lacks its ballots"
          description: >-
            Start any member that may still have them. If they are lost, its checker abandons the check.
      - alert: CredimusJuryHasNoChecker
        expr: credimus_cause{cause="check_no_checker"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a jury of {{ $labels.instance }} has no checker"
          description: >-
            No spot check can be opened until a quorum names another checker.
      - alert: CredimusJurorAlone
        expr: credimus_cause{cause="juror_alone"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} votes alone in a jury"
          description: >-
            Too few partners vote on this member's cases for any of them to begin. Their imports may have stopped, or
            their cases may have other ids.
      - alert: CredimusTrackOverBound
        expr: credimus_cause{cause="track_over_bound"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a track record of {{ $labels.instance }} is over its bound"
          description: >-
            Too many verdicts were wrong or are overdue, so they have stopped. `credimus record` says how many more answers
            end that. See whether the sensors have failed, and correct answers that were wrong.
      - alert: CredimusAssetOverBound
        expr: credimus_cause{cause="asset_over_bound"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "an asset in a topic of {{ $labels.instance }} is far over the bound"
          description: >-
            Its verdicts go on, since the bound is for the whole topic. `credimus record` names it. See whether its sensors have failed.
      - alert: CredimusAnswersOverdue
        expr: credimus_cause{cause="track_overdue"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "answers are overdue in a topic of {{ $labels.instance }}"
          description: >-
            Overdue verdicts count as wrong until the checker answers them. `credimus answer --due` lists them.
      - alert: CredimusVerdictsWaiting
        expr: credimus_cause{cause="track_waiting"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "too many verdicts await their answers in a topic of {{ $labels.instance }}"
          description: >-
            Verdicts resume when the checker answers some, or with a higher --waiting-max.
      - alert: CredimusTooFewAnswers
        expr: credimus_cause{cause="track_no_credit"} == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "a topic of {{ $labels.instance }} has too few answers for any verdict"
          description: >-
            A hypothesis gets verdicts once answers have confirmed 50 calls for it. `credimus record` shows how far each is.
      - alert: CredimusCheckerGone
        expr: credimus_cause{cause="track_no_checker"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a topic of {{ $labels.instance }} has lost its checker"
          description: >-
            Its checker is no member any more. Admit it again, or propose another, which begins a new record.
      - alert: CredimusStationSilent
        expr: credimus_cause{cause="station_silent"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a station is late or silent in a topic of {{ $labels.instance }}"
          description: >-
            Questions lack its reports. `credimus status` names it. Its program has stopped, it uses other subjects, or the
            window is too short.
      - alert: CredimusStationAlone
        expr: credimus_cause{cause="station_alone"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports alone in a topic of questions"
          description: >-
            Too few partners report on this member's questions for any of them to begin. Their programs may have stopped, or
            use other subjects.
      - alert: CredimusReportsMissing
        expr: credimus_cause{cause="reports_missing"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "asked questions end for lack of reports at {{ $labels.instance }}"
          description: >-
            `credimus status` names the members that no longer report. Their programs have stopped, or the deadline is too short.
      - alert: CredimusJurorSilent
        expr: credimus_cause{cause="juror_silent"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a member is late or silent in a jury of {{ $labels.instance }}"
          description: >-
            Cases are sealed without its ballots. `credimus status` names it. Its import has stopped, or the window is
            too short.
      - alert: CredimusJurorContradicts
        expr: credimus_cause{cause="juror_contradicts"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a member contradicts a jury of {{ $labels.instance }}"
          description: >-
            Either its model is off, or the majority has drifted and the bound no longer holds. `credimus status` names
            it. True answers to some of the cases tell which.
      - alert: CredimusMemberDissents
        expr: credimus_cause{cause=~"member_dissents|member_dissents_here"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a member keeps opposing verdicts, as {{ $labels.instance }} sees it"
          description: >-
            It loses its weight on default questions. `credimus status` names it. That is no proof of lying: have its model
            mended, or remove it.
      - alert: CredimusPromiseVoid
        expr: credimus_cause{cause="promise_void"} == 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "the promise on questions is void, as {{ $labels.instance }} sees it"
          description: >-
            A third of the members or more keep opposing verdicts, so their likelihoods are not true. Don't rely on verdicts
            until their models are mended, or use a topic of questions.
      - alert: CredimusHostInTrouble
        expr: credimus_cause{cause=~"host_trouble|host_cloned"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "a host of {{ $labels.instance }} is in trouble"
          description: >-
            A host says that a part of it fails, or shares its token with another machine. `credimus status` names it.
      - alert: CredimusForgotten
        expr: credimus_cause{cause="forgotten"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "hosts of {{ $labels.instance }} keep entries that it has forgotten"
          description: >-
            The member was restored, and lacks what was allowed, unblocked or lifted since the backup. Its hosts let
            that through for a week. `credimus status` names it. Repeat those commands, or you may be locked out then.
      - alert: CredimusFileDamaged
        expr: credimus_cause{cause=~"file_damaged|file_lost"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "a file of {{ $labels.instance }} was damaged or lost ({{ $labels.cause }})"
          description: >-
            A file of the member's directory is lost or damaged, or `sightings.db` was damaged and has been made anew. Check
            the disk. `credimus status` names the file.
      - alert: CredimusBackupFailed
        expr: credimus_cause{cause="backup_failed"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the last backup of {{ $labels.instance }} has failed"
          description: >-
            The last daily backup has failed, or is incomplete. `journalctl -u 'credimus-backup@*'` says why. Mend
            that, and run `systemctl start credimus-backup@NAME`.
      - alert: CredimusRoomRunsOut
        expr: credimus_cause{cause=~"host_room|history_grows"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} will run out of room ({{ $labels.cause }})"
          description: >-
            A host's bans fill nine tenths of their room, or the member's history has no bound and is getting large.
            `credimus status` says how to make more room.
      - alert: CredimusStateFilling
        expr: >-
          max by (job) (credimus_state_used_bytes / credimus_state_common_bytes) > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the state of {{ $labels.job }} is {{ $value | humanizePercentage }} full"
          description: >-
            The state has used four fifths of its common room. Once all is used, each member can add only its share.
            `credimus status` names the member that holds the most. Ask its operator to retract what is stale, shorten
            the topic's lifetime, or have a quorum run `credimus member propose DIR budget 4GiB`. Every member needs
            about that much memory, and refuses to vote for more than its machine has.
      - alert: CredimusApiFailing
        expr: >-
          sum by (instance, job) (rate(credimus_http_answers_total{code="5xx"}[5m]))
          > 0.05 * sum by (instance, job) (rate(credimus_http_answers_total[5m])) + 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} answers many requests with 5xx"
          description: >-
            More than 5 % of responses are 5xx. For `NOT_FINAL`, see CredimusNotCertified. `BUSY` means that the queue
            of reports (`credimus_waiting_items`) or a caller's quota is full. 507 means that the disk or the state is
            full.
      - alert: CredimusClientsLimited
        expr: rate(credimus_http_requests_limited_total[5m]) > 1
        for: 10m
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} is rate-limiting a client"
          description: >-
            A client exceeds `requests_per_second` and gets 429. If its traffic is legitimate, raise the limit and
            reload.
      - alert: CredimusAllowListTrouble
        expr: credimus_allow_list_troubles > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "the allow list of {{ $labels.instance }} needs a look"
          description: >-
            A file of the allow list is damaged, a name or URL can't be renewed, or a host has declared too much.
            `credimus allow MEMBER_DIR --list` shows which. Blocking goes on.
      - alert: CredimusCertificateExpiring
        expr: (credimus_http_tls_expiry_seconds > 0) - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "the TLS certificate of {{ $labels.instance }} ends within 14 days"
          description: >-
            The API's TLS certificate ends within 14 days. Renew it with `credimus tls new DIR`, or replace your own
            files, and reload the member.
  - name: credimus-follow
    rules:
      - alert: CredimusListOld
        expr: >-
          time() - credimus_follow_list_time_seconds > credimus_follow_max_age_seconds
          or credimus_follow_list_time_seconds - time() > 300
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no fresh list of {{ $labels.topic }}"
          description: >-
            A follower has no list, or one that is older than its `--max-age` or dated in the future. `journalctl -u
            credimus-follow@NAME` says which members or mirrors fail. If none does, the group has stopped signing, all
            of them are stale, or this machine's clock is wrong. The follower blocks by its old list until that expires,
            and then nothing.
      - alert: CredimusFollowerFailing
        expr: credimus_follow_trouble == 1 or up{job="credimus-follow"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "the follower at {{ $labels.instance }} does not pass its list on"
          description: >-
            A follower can't write a file, run its hook, read its allow list or reach the firewall. The label `part`
            says which, and the log why. Without that label it does not answer at all; for this, name its scrape job
            `credimus-follow`.
      - alert: CredimusSourceRefused
        expr: increase(credimus_follow_source_refusals_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.source }} has sent a list that does not verify"
          description: >-
            A member or mirror has sent a follower something that does not verify. Check the URL and the genesis, and
            whether the follower needs an upgrade. Otherwise tell the sender's owner: the sender is damaged, or lying.
            The follower has kept its list, and asks its other members and mirrors.
