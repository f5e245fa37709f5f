# promtool test rules credimus.rules.test.yml: each alert fires for what it is about, and not for the nearest thing.
rule_files:
  - credimus.rules.yml
evaluation_interval: 1m
tests:
  - name: a stopped member is down, one that answers is not, and other jobs do not count
    interval: 1m
    input_series:
      - series: 'up{instance="a", job="credimus"}'
        values: "0x10"
      - series: 'up{instance="b", job="credimus"}'
        values: "1x10"
      - series: 'up{job="other", instance="c"}'
        values: "0x10"
    alert_rule_test:
      - eval_time: 1m
        alertname: CredimusMemberDown
      - eval_time: 3m
        alertname: CredimusMemberDown
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a does not answer"
              description: "The member is stopped, hangs, or can't be reached from here. If it exited, its last log line says why. The group continues as long as a quorum is up."
  - name: a member that diverged is told at once
    interval: 1m
    input_series:
      - series: 'credimus_diverged{instance="a", job="credimus"}'
        values: "1x5"
      - series: 'credimus_diverged{instance="b", job="credimus"}'
        values: "0x5"
    alert_rule_test:
      - eval_time: 0m
        alertname: CredimusDiverged
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a has diverged from the other members"
              description: "A quorum certified a different state, so this member has stopped. Suspect faulty memory, a faulty disk, a different version or, under old rules, a dishonest member. Keep its directory, make a `credimus debug bundle`, and recover it on other hardware. See docs/operate/backup.md."
  - name: a proof that any member holds is told once, and a forked lane
    interval: 1m
    input_series:
      - series: 'credimus_misbehaviour_proofs{instance="a", job="credimus", member="3", name="m3"}'
        values: "0 1 1"
      - series: 'credimus_misbehaviour_proofs{instance="b", job="credimus", member="3", name="m3"}'
        values: "0 2 2"
      - series: 'credimus_lane_forked{instance="a", job="credimus", member="3", name="m3"}'
        values: "0 1 1"
      - series: 'credimus_lane_forked{instance="a", job="credimus", member="2", name="m2"}'
        values: "0 0 0"
    alert_rule_test:
      - eval_time: 0m
        alertname: CredimusMisbehaviourProven
      - eval_time: 2m
        alertname: CredimusMisbehaviourProven
        exp_alerts:
          - exp_labels: {severity: "critical", member: "3", name: "m3"}
            exp_annotations:
              summary: "m3 is proven to have misbehaved"
              description: "A member no longer counts. `credimus members DIR` gives the reason, and `credimus proof list DIR` the conflicting signatures. Contact its operator, and assume a lie until you know better. Other causes are two processes that share a key, an old directory started without `--recover`, a stolen key, and faulty hardware."
      - eval_time: 0m
        alertname: CredimusLaneForked
      - eval_time: 2m
        alertname: CredimusLaneForked
        exp_alerts:
          - exp_labels: {severity: "critical", member: "3", name: "m3"}
            exp_annotations:
              summary: "The lane of m3 has forked"
              description: "A member signed two different batches with one number, and the group takes no more from it. Proceed as for CredimusMisbehaviourProven."
  - name: batches that wait without blocks are a stall; those that wait while blocks come are not, nor is an idle group
    interval: 1m
    input_series:
      - series: 'credimus_outstanding_batches{instance="a", job="credimus"}'
        values: "2x30"
      - series: 'credimus_blocks_total{instance="a", job="credimus"}'
        values: "7x30"
      - series: 'credimus_outstanding_batches{instance="b", job="credimus"}'
        values: "2x30"
      - series: 'credimus_blocks_total{instance="b", job="credimus"}'
        values: "0+1x30"
      - series: 'credimus_outstanding_batches{instance="c", job="credimus"}'
        values: "0x30"
      - series: 'credimus_blocks_total{instance="c", job="credimus"}'
        values: "7x30"
    alert_rule_test:
      - eval_time: 4m
        alertname: CredimusStalled
      - eval_time: 20m
        alertname: CredimusStalled
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a has batches that are not being ordered"
              description: "This member's reports are not being ordered. If few links are up, it is cut off; otherwise fewer than a quorum are voting. Bring members back. What was acknowledged is safe."
  - name: evidence that others do not take is told of who hears them; a short wait is not, nor one without the others
    interval: 1m
    input_series:
      - series: 'credimus_lane_waiting_seconds{instance="a", job="credimus"}'
        values: "0+60x10"
      - series: 'credimus_partition_level{instance="a", job="credimus"}'
        values: "1x10"
      - series: 'credimus_lane_waiting_seconds{instance="b", job="credimus"}'
        values: "0+60x10"
      - series: 'credimus_partition_level{instance="b", job="credimus"}'
        values: "3x10"
      - series: 'credimus_lane_waiting_seconds{instance="c", job="credimus"}'
        values: "30x10"
      - series: 'credimus_partition_level{instance="c", job="credimus"}'
        values: "0x10"
    alert_rule_test:
      - eval_time: 1m
        alertname: CredimusLaneWaiting
      - eval_time: 5m
        alertname: CredimusLaneWaiting
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a has evidence that its peers are not accepting"
              description: "The member hears its peers, but its reports have waited for a minute. The usual causes are a wrong clock, or members that are still recovering."
  - name: a closed lane is told, an open one is not
    interval: 1m
    input_series:
      - series: 'credimus_lane_closed{instance="a", job="credimus"}'
        values: "1x10"
      - series: 'credimus_lane_closed{instance="b", job="credimus"}'
        values: "0x10"
    alert_rule_test:
      - eval_time: 4m
        alertname: CredimusLaneClosed
      - eval_time: 6m
        alertname: CredimusLaneClosed
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a can't sign evidence"
              description: "The member's ledger was lost or outdated, so it can't sign reports until its lane is renewed. That takes seconds, unless the group is stalled or on rules 1."
  - name: a clock apart from the others' is told, and one that was; that all are apart from the monitor's is not
    interval: 1m
    input_series:
      - series: 'credimus_clock_seconds{instance="a", job="credimus"}'
        values: "1000+60x10"
      - series: 'credimus_clock_seconds{instance="b", job="credimus"}'
        values: "1000.3+60x10"
      - series: 'credimus_clock_seconds{instance="c", job="credimus"}'
        values: "1000+60x10"
      - series: 'credimus_clock_seconds{instance="d", job="credimus"}'
        values: "1090+60x10"
      - series: 'credimus_lane_ahead_seconds{instance="c", job="credimus"}'
        values: "3600x10"
      - series: 'credimus_lane_ahead_seconds{instance="a", job="credimus"}'
        values: "0x10"
    alert_rule_test:
      - eval_time: 1m
        alertname: CredimusClockWrong
      - eval_time: 5m
        alertname: CredimusClockWrong
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "d", job: "credimus"}
            exp_annotations:
              summary: "The clock of d is wrong, or was, by 1m 29s"
              description: "A fast clock delays the member's own reports, and a slow one delays everyone else's. Run NTP and correct the clock gradually. If it has already been corrected, the alert says how long new reports may have to wait. See docs/operate/clocks.md."
          - exp_labels: {severity: "warning", instance: "c", job: "credimus"}
            exp_annotations:
              summary: "The clock of c is wrong, or was, by 1h 0m 0s"
              description: "A fast clock delays the member's own reports, and a slow one delays everyone else's. Run NTP and correct the clock gradually. If it has already been corrected, the alert says how long new reports may have to wait. See docs/operate/clocks.md."
  - name: heights without certificates for long are told; certificates that only come late are not
    interval: 1m
    input_series:
      - series: 'credimus_height{instance="a", job="credimus"}'
        values: "5+1x40"
      - series: 'credimus_final_height{instance="a", job="credimus"}'
        values: "4x40"
      - series: 'credimus_height{instance="b", job="credimus"}'
        values: "5+1x40"
      - series: 'credimus_final_height{instance="b", job="credimus"}'
        values: "4+1x40"
    alert_rule_test:
      - eval_time: 9m
        alertname: CredimusNotCertified
      - eval_time: 25m
        alertname: CredimusNotCertified
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a has blocks that are not being certified"
              description: "Too few members sign, so followers keep their old list. `credimus show DIR QUESTION --read final` names the missing signers."
  - name: a partition is one from level major on, and when it lasts
    interval: 1m
    input_series:
      - series: 'credimus_partition_level{instance="a", job="credimus"}'
        values: "2x10"
      - series: 'credimus_partition_level{instance="b", job="credimus"}'
        values: "1x10"
      - series: 'credimus_partition_level{instance="c", job="credimus"}'
        values: "3 3 3 0 0 3 3 0 0 0 0"
    alert_rule_test:
      - eval_time: 4m
        alertname: CredimusPartition
      - eval_time: 6m
        alertname: CredimusPartition
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a cannot reach a large part of the group (level 2)"
              description: "Many members are missing. Check the network, and whether they are running. The group recovers by itself when they return. Until then, certificates may need more signatures."
  - name: a threshold that stays raised for an hour
    interval: 1m
    input_series:
      - series: 'credimus_threshold_raised{instance="a", job="credimus"}'
        values: "1x70"
      - series: 'credimus_threshold_raised{instance="b", job="credimus"}'
        values: "0x70"
    alert_rule_test:
      - eval_time: 59m
        alertname: CredimusThresholdRaised
      - eval_time: 61m
        alertname: CredimusThresholdRaised
        exp_alerts:
          - exp_labels: {severity: "warning"}
            exp_annotations:
              summary: "Certificates have needed the raised threshold for an hour"
              description: "So many members report a partition that certificates need more signatures. This ends about 30 s after they reconnect, or once the same members have been away for an hour."
  - name: a peer is silent after ten minutes
    interval: 1m
    input_series:
      - series: 'credimus_peer_silence_seconds{instance="a", job="credimus", member="3", name="m3"}'
        values: "0+60x20"
      - series: 'credimus_peer_silence_seconds{instance="a", job="credimus", member="2", name="m2"}'
        values: "1x20"
    alert_rule_test:
      - eval_time: 10m
        alertname: CredimusPeerSilent
      - eval_time: 11m
        alertname: CredimusPeerSilent
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", member: "3", name: "m3"}
            exp_annotations:
              summary: "a has not heard from m3 for 11m 0s"
              description: "A peer has been silent for ten minutes. If several members report it, the peer is down. If only one does, check the firewall."
  - name: a member that stays behind is told, one that is a few heights behind is not
    interval: 1m
    input_series:
      - series: 'credimus_height{instance="a", job="credimus"}'
        values: "5x20"
      - series: 'credimus_height{instance="b", job="credimus"}'
        values: "90x20"
      - series: 'credimus_height{instance="c", job="credimus"}'
        values: "80x20"
    alert_rule_test:
      - eval_time: 9m
        alertname: CredimusBehind
      - eval_time: 11m
        alertname: CredimusBehind
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a is 85 heights behind"
              description: "The member is at a lower height than the others. If the gap grows, its disk is too slow or no peer is answering."
  - name: recovering that does not end
    interval: 1m
    input_series:
      - series: 'credimus_recovering{instance="a", job="credimus"}'
        values: "1x20"
      - series: 'credimus_recovering{instance="b", job="credimus"}'
        values: "1 1 0x18"
    alert_rule_test:
      - eval_time: 9m
        alertname: CredimusRecovering
      - eval_time: 11m
        alertname: CredimusRecovering
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a is still recovering"
              description: "The member has lost part of its ledger, and waits for replies from a quorum. Make sure that the others are up. If the status says TOO MANY FORGOT AT ONCE, the group needs a successor. See docs/operate/backup.md."
  - name: a low disk and a full one are told apart
    interval: 1m
    input_series:
      - series: 'credimus_disk_low{instance="a", job="credimus"}'
        values: "1x5"
      - series: 'credimus_disk_full{instance="a", job="credimus"}'
        values: "0x5"
      - series: 'credimus_disk_low{instance="b", job="credimus"}'
        values: "1x5"
      - series: 'credimus_disk_full{instance="b", job="credimus"}'
        values: "1x5"
    alert_rule_test:
      - eval_time: 2m
        alertname: CredimusDiskLow
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a is low on disk space and refuses evidence"
              description: "Less than 64 MiB is free, so the member refuses reports with 507, and hosts keep their bans in their spools. Free some space, or stop it and move the directory. `unban`, `unblock`, `retract`, `source remove`, `token revoke` and votes on members still work."
      - eval_time: 0m
        alertname: CredimusDiskFull
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "b", job: "credimus"}
            exp_annotations:
              summary: "b is paused: its disk is full"
              description: "A write failed for lack of space. The member pauses, and resumes once you free some. Never delete a `ledger.db*` file to make room. You can still lift a ban, free an address on your hosts and revoke a token. These take their room from the file `reserve`, which is enough for at least eight of them. The group hears of them once there is space."
  - name: a node that stays away is an alert; one that restarts is not
    interval: 1m
    input_series:
      - series: 'credimus_engine_down{instance="a", job="credimus"}'
        values: "1x5"
      - series: 'credimus_engine_down{instance="b", job="credimus"}'
        values: "0 0 0 1 0 0"
    alert_rule_test:
      - eval_time: 3m
        alertname: CredimusEngineDown
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a gets no blocks from its CometBFT node"
              description: "The member's CometBFT node is not connected, or has brought no block for 20 s although the others are ahead. The member does not vote, and its answers grow old. See docs/operate/cometbft.md."
  - name: frames that are refused all the time; a single one is nothing
    interval: 1m
    input_series:
      - series: 'credimus_frames_refused_total{instance="a", job="credimus"}'
        values: "0+120x30"
      - series: 'credimus_frames_refused_total{instance="b", job="credimus"}'
        values: "0 1 1x30"
    alert_rule_test:
      - eval_time: 10m
        alertname: CredimusFramesRefused
      - eval_time: 20m
        alertname: CredimusFramesRefused
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a is refusing frames from a peer"
              description: "A peer is sending invalid messages. The log names it and the reason: a different version, a clock far ahead, or an attack."
  - name: suspicion that lasts
    interval: 1m
    input_series:
      - series: 'credimus_member_suspicion{instance="a", job="credimus", member="3", name="m3"}'
        values: "0.6x40"
      - series: 'credimus_member_suspicion{instance="a", job="credimus", member="2", name="m2"}'
        values: "0.4x40"
    alert_rule_test:
      - eval_time: 29m
        alertname: CredimusSuspected
      - eval_time: 31m
        alertname: CredimusSuspected
        exp_alerts:
          - exp_labels: {severity: "warning", member: "3", name: "m3"}
            exp_annotations:
              summary: "m3 is under suspicion (0.6)"
              description: "A member's readings or judgements deviate from the others', and count for less while they do. Lists are not affected. `credimus members DIR` names the detector. A broken sensor looks like a liar, so ask its operator."
  - name: many answers of 5xx are told, a few among many are not
    interval: 1m
    input_series:
      - series: 'credimus_http_answers_total{instance="a", job="credimus", code="5xx"}'
        values: "0+60x30"
      - series: 'credimus_http_answers_total{instance="a", job="credimus", code="2xx"}'
        values: "0+60x30"
      - series: 'credimus_http_answers_total{instance="b", job="credimus", code="5xx"}'
        values: "0+60x30"
      - series: 'credimus_http_answers_total{instance="b", job="credimus", code="2xx"}'
        values: "0+60000x30"
    alert_rule_test:
      - eval_time: 10m
        alertname: CredimusApiFailing
      - eval_time: 20m
        alertname: CredimusApiFailing
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a answers many requests with 5xx"
              description: "More than 5 % of responses are 5xx. For `NOT_FINAL`, see CredimusNotCertified. `BUSY` means that the queue of reports (`credimus_waiting_items`) or a caller's quota is full. 507 means that the disk or the state is full."
  - name: objections that last are one alert, however many members see them
    interval: 1m
    input_series:
      - series: 'credimus_topic_held_back_ratio{instance="a", topic="threats", member="3", name="m3"}'
        values: "0.25x30"
      - series: 'credimus_topic_held_back_ratio{instance="b", topic="threats", member="3", name="m3"}'
        values: "0.25x30"
      - series: 'credimus_topic_held_back_ratio{instance="a", topic="threats", member="2", name="m2"}'
        values: "0.5x5 stale"
    alert_rule_test:
      - eval_time: 5m
        alertname: CredimusListHeldBack
      - eval_time: 15m
        alertname: CredimusListHeldBack
        exp_alerts:
          - exp_labels: {severity: "warning", topic: "threats", member: "3", name: "m3"}
            exp_annotations:
              summary: "m3 holds back 25% of threats"
              description: "One member's objections hold back more than a twentieth of a list. It may have found a bad feed, or be shielding an attacker, so look at `credimus objections` and ask its operator. `--disputed` puts those entries back into your own list."
  - name: a member near a budget, or with a blanket cover, is named
    interval: 1m
    input_series:
      - series: 'credimus_topic_holes_used_ratio{instance="a", topic="threats", member="2", name="m2"}'
        values: "0.5x30"
      - series: 'credimus_topic_resting_used_ratio{instance="a", topic="threats", member="3", name="m3"}'
        values: "0.9x30"
      - series: 'credimus_topic_covered_ipv4{instance="a", topic="threats", member="2", name="m2"}'
        values: "15000000x30"
      - series: 'credimus_topic_covered_ipv4{instance="a", topic="threats", member="1", name="m1"}'
        values: "1000000000x30"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusListBudget
        exp_alerts:
          - exp_labels: {severity: warning, topic: threats, member: "3", name: m3}
            exp_annotations:
              summary: "m3 has used 90% of a budget in threats"
              description: "A member has used four fifths of its budget for exceptions or for resting entries. `credimus members` shows which. Beyond the budget, some of its reports stop counting. If its sources are sound, a quorum raises all budgets of the list with `--objections`."
      - eval_time: 15m
        alertname: CredimusListBlanket
        exp_alerts:
          - exp_labels: {severity: warning, topic: threats, member: "1", name: m1}
            exp_annotations:
              summary: "m1 reports a large part of the internet in threats"
              description: "A member reports networks with more than a sixty-fourth of IPv4, or more than an IPv6 /19. It is a witness of whatever the others report there, so entries take one witness fewer. That can also use up their budgets. Ask its operator."
  - name: a state that fills is one alert, well before the end
    interval: 1m
    input_series:
      - series: 'credimus_state_used_bytes{instance="a", job="credimus"}'
        values: "790x20 850x20"
      - series: 'credimus_state_common_bytes{instance="a", job="credimus"}'
        values: "1000x41"
    alert_rule_test:
      - eval_time: 20m
        alertname: CredimusStateFilling
      - eval_time: 35m
        alertname: CredimusStateFilling
        exp_alerts:
          - exp_labels: {severity: "warning", job: "credimus"}
            exp_annotations:
              summary: "the state of credimus is 85% full"
              description: "The state has used four fifths of its common room. Once all is used, each member can add only its share. `credimus status` names the member that holds the most. Ask its operator to retract what is stale, shorten the topic's lifetime, or have a quorum run `credimus member propose DIR budget 4GiB`. Every member needs about that much memory, and refuses to vote for more than its machine has."
  - name: clients that are turned away all the time
    interval: 1m
    input_series:
      - series: 'credimus_http_requests_limited_total{instance="a", job="credimus"}'
        values: "0+120x30"
      - series: 'credimus_http_requests_limited_total{instance="b", job="credimus"}'
        values: "0 5 5x30"
    alert_rule_test:
      - eval_time: 10m
        alertname: CredimusClientsLimited
      - eval_time: 20m
        alertname: CredimusClientsLimited
        exp_alerts:
          - exp_labels: {severity: "info", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "a is rate-limiting a client"
              description: "A client exceeds `requests_per_second` and gets 429. If its traffic is legitimate, raise the limit and reload."
  - name: a name that has stopped resolving, and one that failed for a while
    interval: 1m
    input_series:
      - series: 'credimus_allow_list_troubles{instance="a", job="credimus"}'
        values: "1x40"
      - series: 'credimus_allow_list_troubles{instance="b", job="credimus"}'
        values: "0x25 1x15"
    alert_rule_test:
      - eval_time: 35m
        alertname: CredimusAllowListTrouble
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "the allow list of a needs a look"
              description: "A file of the allow list is damaged, a name or URL can't be renewed, or a host has declared too much. `credimus allow MEMBER_DIR --list` shows which. Blocking goes on."
  - name: a certificate near its end, and a member without one
    interval: 1m
    input_series:
      - series: 'credimus_http_tls_expiry_seconds{instance="a", job="credimus"}'
        values: "1210500x30"
      - series: 'credimus_http_tls_expiry_seconds{instance="b", job="credimus"}'
        values: "0x30"
    alert_rule_test:
      - eval_time: 10m
        alertname: CredimusCertificateExpiring
      - eval_time: 20m
        alertname: CredimusCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus"}
            exp_annotations:
              summary: "the TLS certificate of a ends within 14 days"
              description: "The API's TLS certificate ends within 14 days. Renew it with `credimus tls new DIR`, or replace your own files, and reload the member."
  - name: a follower that is cut off, beside one whose hook fails and one whose source lies
    interval: 1m
    input_series:
      - series: 'credimus_follow_list_time_seconds{instance="a", topic="threats"}'
        values: "0+60x5 300x30"
      - series: 'credimus_follow_max_age_seconds{instance="a", topic="threats"}'
        values: "600x35"
      - series: 'credimus_follow_list_time_seconds{instance="d", topic="threats"}'
        values: "0+60x14 9000x20"
      - series: 'credimus_follow_trouble{instance="b", topic="threats", part="file"}'
        values: "0x15 1x20"
      - series: 'credimus_follow_source_refusals_total{instance="c", topic="threats", source="https://one.example"}'
        values: "0x15 1x20"
    alert_rule_test:
      - eval_time: 14m
        alertname: CredimusListOld
      - eval_time: 14m
        alertname: CredimusFollowerFailing
      - eval_time: 14m
        alertname: CredimusSourceRefused
      - eval_time: 20m
        alertname: CredimusListOld
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "a", topic: "threats"}
            exp_annotations:
              summary: "a has no fresh list of threats"
              description: "A follower has no list, or one that is older than its `--max-age` or dated in the future. `journalctl -u credimus-follow@NAME` says which members or mirrors fail. If none does, the group has stopped signing, all of them are stale, or this machine's clock is wrong. The follower blocks by its old list until that expires, and then nothing."
          - exp_labels: {severity: "critical", instance: "d", topic: "threats"}
            exp_annotations:
              summary: "d has no fresh list of threats"
              description: "A follower has no list, or one that is older than its `--max-age` or dated in the future. `journalctl -u credimus-follow@NAME` says which members or mirrors fail. If none does, the group has stopped signing, all of them are stale, or this machine's clock is wrong. The follower blocks by its old list until that expires, and then nothing."
      - eval_time: 20m
        alertname: CredimusFollowerFailing
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "b", topic: "threats", part: "file"}
            exp_annotations:
              summary: "the follower at b does not pass its list on"
              description: "A follower can't write a file, run its hook, read its allow list or reach the firewall. The label `part` says which, and the log why. Without that label it does not answer at all; for this, name its scrape job `credimus-follow`."
      - eval_time: 20m
        alertname: CredimusSourceRefused
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "c", topic: "threats", source: "https://one.example"}
            exp_annotations:
              summary: "https://one.example has sent a list that does not verify"
              description: "A member or mirror has sent a follower something that does not verify. Check the URL and the genesis, and whether the follower needs an upgrade. Otherwise tell the sender's owner: the sender is damaged, or lying. The follower has kept its list, and asks its other members and mirrors."
  - name: a feed that fails and then goes stale, and one that recovers
    interval: 5m
    input_series:
      - series: 'credimus_source_failing{instance="a", job="credimus", kind="feed", topic="threats", source="drop"}'
        values: "1x100"
      - series: 'credimus_source_stale{instance="a", job="credimus", kind="feed", topic="threats", source="drop"}'
        values: "0x84 1x15"
      - series: 'credimus_source_failing{instance="a", job="credimus", kind="host", source="mail"}'
        values: "1x100"
      - series: 'credimus_source_failing{instance="a", job="credimus", kind="feed", topic="threats", source="flaky"}'
        values: "1x60 0x39"
      - series: 'credimus_source_stale{instance="a", job="credimus", kind="feed", topic="threats", source="flaky"}'
        values: "0x100"
    alert_rule_test:
      - eval_time: 390m
        alertname: CredimusSourceStale
      - eval_time: 390m
        alertname: CredimusSourceFailing
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", kind: "feed", topic: "threats", source: "drop"}
            exp_annotations:
              summary: "the feed drop of a keeps failing"
              description: "Every run of an import or feed has failed for six hours. `credimus status` has the last cause."
      - eval_time: 8h
        alertname: CredimusSourceFailing
      - eval_time: 8h
        alertname: CredimusSourceStale
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", kind: "feed", topic: "threats", source: "drop"}
            exp_annotations:
              summary: "the feed drop of a is stale"
              description: "An import, feed or host has had no success for days, and its old reports still count. Look at its timer, or at the host. If it is gone for good, run `credimus source remove`."
  - name: cases are stalled in a jury of a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="jury_stalled"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="jury_stalled"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusJuryStalled
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "jury_stalled"}
            exp_annotations:
              summary: "cases are stalled in a jury of a"
              description: >-
                Cases have lacked their quorum for over a window, and no table has them. `credimus status` says for whom they
                wait. A jury with a deadline seals them as undecided.
  - name: cases end without a quorum in a jury of a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="jury_inquorate"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="jury_inquorate"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusJuryInquorate
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "jury_inquorate"}
            exp_annotations:
              summary: "cases end without a quorum in a jury of a"
              description: >-
                These cases got no verdict. `credimus status` says whose ballots they lacked. If those members are only late,
                the jury needs a longer deadline.
  - name: a spot check has found a bound broken in a jury of a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="check_broken"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="check_broken"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusJuryBoundBroken
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "check_broken"}
            exp_annotations:
              summary: "a spot check has found a bound broken in a jury of a"
              description: >-
                The jury's immediate verdicts are wrong more often than it promises. Its checked tables keep their bound, so act on
                those until the members have renewed their known answers.
  - name: a spot check waits in a jury of a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="check_waits"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="check_waits"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusSpotCheckWaits
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "check_waits"}
            exp_annotations:
              summary: "a spot check waits in a jury of a"
              description: >-
                It lapses unless it is final in time. `credimus status` says for whom it waits.
  - name: a spot check has lapsed in a jury of a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="check_lapsed"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="check_lapsed"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusSpotCheckLapsed
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "check_lapsed"}
            exp_annotations:
              summary: "a spot check has lapsed in a jury of a"
              description: >-
                Its cases get no checked table. Ask its checker why, since a lapse can hide a bad result.
  - name: a jury of a goes unchecked, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="check_overdue"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="check_overdue"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusSpotCheckOverdue
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "check_overdue"}
            exp_annotations:
              summary: "a jury of a goes unchecked"
              description: >-
                Cases have waited for a spot check for longer than one may take, and no checker has opened it.
  - name: a computes another result of a spot check, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="check_differs"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="check_differs"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusSpotCheckDiffers
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "a", job: "credimus", cause: "check_differs"}
            exp_annotations:
              summary: "a computes another result of a spot check"
              description: >-
                Either that machine is faulty, or a third of the members lie. Verify the check's certificate with its ballots on another machine.
  - name: a spot check of a lacks its ballots, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="check_no_ballots"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="check_no_ballots"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusSpotCheckLacksBallots
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "check_no_ballots"}
            exp_annotations:
              summary: "a spot check of a lacks its ballots"
              description: >-
                Start any member that may still have them. If they are lost, its checker abandons the check.
  - name: a jury of a has no checker, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="check_no_checker"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="check_no_checker"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusJuryHasNoChecker
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "check_no_checker"}
            exp_annotations:
              summary: "a jury of a has no checker"
              description: >-
                No spot check can be opened until a quorum names another checker.
  - name: a votes alone in a jury, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="juror_alone"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="juror_alone"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusJurorAlone
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "juror_alone"}
            exp_annotations:
              summary: "a votes alone in a jury"
              description: >-
                Too few partners vote on this member's cases for any of them to begin. Their imports may have stopped, or
                their cases may have other ids.
  - name: a track record of a is over its bound, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="track_over_bound"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="track_over_bound"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusTrackOverBound
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "track_over_bound"}
            exp_annotations:
              summary: "a track record of a is over its bound"
              description: >-
                Too many verdicts were wrong or are overdue, so they have stopped. `credimus record` says how many more answers
                end that. See whether the sensors have failed, and correct answers that were wrong.
  - name: an asset of a is far over the bound
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="asset_over_bound"}'
        values: "1x20"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusAssetOverBound
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "asset_over_bound"}
            exp_annotations:
              summary: "an asset in a topic of a is far over the bound"
              description: >-
                Its verdicts go on, since the bound is for the whole topic. `credimus record` names it. See whether its sensors have failed.
  - name: answers are overdue in a topic of a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="track_overdue"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="track_overdue"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusAnswersOverdue
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "track_overdue"}
            exp_annotations:
              summary: "answers are overdue in a topic of a"
              description: >-
                Overdue verdicts count as wrong until the checker answers them. `credimus answer --due` lists them.
  - name: too many verdicts await their answers in a topic of a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="track_waiting"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="track_waiting"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusVerdictsWaiting
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "track_waiting"}
            exp_annotations:
              summary: "too many verdicts await their answers in a topic of a"
              description: >-
                Verdicts resume when the checker answers some, or with a higher --waiting-max.
  - name: a topic of a has too few answers for any verdict, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="track_no_credit"}'
        values: "1x70"
      - series: 'credimus_cause{instance="b", job="credimus", cause="track_no_credit"}'
        values: "_x10 1x60"
    alert_rule_test:
      - eval_time: 65m
        alertname: CredimusTooFewAnswers
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "track_no_credit"}
            exp_annotations:
              summary: "a topic of a has too few answers for any verdict"
              description: >-
                A hypothesis gets verdicts once answers have confirmed 50 calls for it. `credimus record` shows how far each is.
  - name: a topic of a has lost its checker, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="track_no_checker"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="track_no_checker"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusCheckerGone
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "track_no_checker"}
            exp_annotations:
              summary: "a topic of a has lost its checker"
              description: >-
                Its checker is no member any more. Admit it again, or propose another, which begins a new record.
  - name: a station is late or silent in a topic of a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="station_silent"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="station_silent"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusStationSilent
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "station_silent"}
            exp_annotations:
              summary: "a station is late or silent in a topic of a"
              description: >-
                Questions lack its reports. `credimus status` names it. Its program has stopped, it uses other subjects, or the
                window is too short.
  - name: a reports alone in a topic of questions, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="station_alone"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="station_alone"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusStationAlone
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "station_alone"}
            exp_annotations:
              summary: "a reports alone in a topic of questions"
              description: >-
                Too few partners report on this member's questions for any of them to begin. Their programs may have stopped, or
                use other subjects.
  - name: asked questions end for lack of reports at a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="reports_missing"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="reports_missing"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusReportsMissing
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "reports_missing"}
            exp_annotations:
              summary: "asked questions end for lack of reports at a"
              description: >-
                `credimus status` names the members that no longer report. Their programs have stopped, or the deadline is too short.
  - name: a member is late or silent in a jury of a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="juror_silent"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="juror_silent"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusJurorSilent
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "juror_silent"}
            exp_annotations:
              summary: "a member is late or silent in a jury of a"
              description: >-
                Cases are sealed without its ballots. `credimus status` names it. Its import has stopped, or the window is
                too short.
  - name: a member contradicts a jury of a, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="juror_contradicts"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="juror_contradicts"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusJurorContradicts
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "juror_contradicts"}
            exp_annotations:
              summary: "a member contradicts a jury of a"
              description: >-
                Either its model is off, or the majority has drifted and the bound no longer holds. `credimus status` names
                it. True answers to some of the cases tell which.
  - name: a member keeps opposing verdicts, as a sees it, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="member_dissents"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="member_dissents"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusMemberDissents
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "member_dissents"}
            exp_annotations:
              summary: "a member keeps opposing verdicts, as a sees it"
              description: >-
                It loses its weight on default questions. `credimus status` names it. That is no proof of lying: have its model
                mended, or remove it.
  - name: the promise on questions is void, as a sees it, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="promise_void"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="promise_void"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusPromiseVoid
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "a", job: "credimus", cause: "promise_void"}
            exp_annotations:
              summary: "the promise on questions is void, as a sees it"
              description: >-
                A third of the members or more keep opposing verdicts, so their likelihoods are not true. Don't rely on verdicts
                until their models are mended, or use a topic of questions.
  - name: a host of a is in trouble, but only briefly at b
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="host_trouble"}'
        values: "1x20"
      - series: 'credimus_cause{instance="b", job="credimus", cause="host_trouble"}'
        values: "_x10 1x10"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusHostInTrouble
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "host_trouble"}
            exp_annotations:
              summary: "a host of a is in trouble"
              description: >-
                A host says that a part of it fails, or shares its token with another machine. `credimus status` names it.
  - name: each cause of the status raises its own alert, and a harmless one none
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="file_unusable"}'
        values: "1x20"
      - series: 'credimus_cause{instance="a", job="credimus", cause="follower_failing"}'
        values: "1x20"
      - series: 'credimus_cause{instance="a", job="credimus", cause="forgotten"}'
        values: "1x20"
      - series: 'credimus_cause{instance="a", job="credimus", cause="file_damaged"}'
        values: "1x20"
      - series: 'credimus_cause{instance="a", job="credimus", cause="backup_failed"}'
        values: "1x20"
      - series: 'credimus_cause{instance="a", job="credimus", cause="host_room"}'
        values: "1x20"
      - series: 'credimus_cause{instance="a", job="credimus", cause="newcomer_awaited"}'
        values: "1x20"
    alert_rule_test:
      - eval_time: 15m
        alertname: CredimusBansStopped
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "a", job: "credimus", cause: "file_unusable"}
            exp_annotations:
              summary: "a does not pass bans on (file_unusable)"
              description: "The member can't take bans, or can't get them into the group's list. `credimus status` names the cause and the way out. While `sightings.db` can't be used, hosts keep their bans in their spools, and still get the allow list and objections."
      - eval_time: 15m
        alertname: CredimusBansNotApplied
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "follower_failing"}
            exp_annotations:
              summary: "a follower of a does not apply its list (follower_failing)"
              description: "A follower with a token says that a part of it fails, or has kept asking for the same changes for half a minute. Or a host has not asked for 15 minutes. `credimus status` names it. Look at its log, or revoke its token if it is retired."
      - eval_time: 15m
        alertname: CredimusForgotten
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "forgotten"}
            exp_annotations:
              summary: "hosts of a keep entries that it has forgotten"
              description: "The member was restored, and lacks what was allowed, unblocked or lifted since the backup. Its hosts let that through for a week. `credimus status` names it. Repeat those commands, or you may be locked out then."
      - eval_time: 15m
        alertname: CredimusFileDamaged
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "file_damaged"}
            exp_annotations:
              summary: "a file of a was damaged or lost (file_damaged)"
              description: "A file of the member's directory is lost or damaged, or `sightings.db` was damaged and has been made anew. Check the disk. `credimus status` names the file."
      - eval_time: 15m
        alertname: CredimusBackupFailed
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "backup_failed"}
            exp_annotations:
              summary: "the last backup of a has failed"
              description: "The last daily backup has failed, or is incomplete. `journalctl -u 'credimus-backup@*'` says why. Mend that, and run `systemctl start credimus-backup@NAME`."
      - eval_time: 15m
        alertname: CredimusRoomRunsOut
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "host_room"}
            exp_annotations:
              summary: "a will run out of room (host_room)"
              description: "A host's bans fill nine tenths of their room, or the member's history has no bound and is getting large. `credimus status` says how to make more room."
  - name: a list that does not count, and then its whole feed
    interval: 5m
    input_series:
      - series: 'credimus_source_list_stale{instance="a", job="credimus", topic="threats", source="public", list="one"}'
        values: "1x40"
      - series: 'credimus_source_list_stale{instance="a", job="credimus", topic="threats", source="public", list="two"}'
        values: "1x5 0x34"
      - series: 'credimus_source_stale{instance="a", job="credimus", kind="feed", topic="threats", source="public"}'
        values: "0x24 1x15"
    alert_rule_test:
      - eval_time: 90m
        alertname: CredimusListStale
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", topic: "threats", source: "public", list: "one"}
            exp_annotations:
              summary: "one does not count in the feed public of a"
              description: "One of a feed's public lists has no good copy from the last two days, so fewer attackers are blocked. `credimus status` says why. If its publisher has given up, take it out of the set. See docs/use/public-lists.md."
      - eval_time: 3h
        alertname: CredimusListStale
  - name: a follower that has stopped, and one that has turned to another member
    interval: 1m
    input_series:
      - series: 'credimus_follower_last_visit_seconds{instance="a", job="credimus", topic="threats", token="edge"}'
        values: "60x30"
      - series: 'credimus_follower_last_visit_seconds{instance="a", job="credimus", topic="threats", token="core"}'
        values: "60x30"
      - series: 'credimus_follower_last_visit_seconds{instance="b", job="credimus", topic="threats", token="core"}'
        values: "0+60x30"
    alert_rule_test:
      - eval_time: 10m
        alertname: CredimusFollowerSilent
      - eval_time: 20m
        alertname: CredimusFollowerSilent
        exp_alerts:
          - exp_labels: {severity: "warning", job: "credimus", topic: "threats", token: "edge"}
            exp_annotations:
              summary: "edge has stopped following threats"
              description: "No follower with this token has asked any member for changes for 15 minutes. If it is retired, revoke the token. Otherwise its firewall has an old list."

  - interval: 1m
    input_series:
      - series: 'credimus_host_over_bounds{instance="a", job="credimus", host="web", reason="area"}'
        values: "1x10 stale"
    alert_rule_test:
      - eval_time: 5m
        alertname: CredimusHostOverBounds
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", host: "web", reason: "area"}
            exp_annotations:
              summary: "the host web of a goes beyond its bounds (area)"
              description: "A host has reported or lifted more than its token may. Raise its bounds if you expect that of it. Otherwise treat it as broken into. `credimus_host_refused_total` counts its refused lines. See docs/use/report.md."
      - eval_time: 20m
        alertname: CredimusHostOverBounds
