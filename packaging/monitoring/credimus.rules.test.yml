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
              description: "The member is stopped, hangs, or cannot be reached from here."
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
              description: "It has stopped participating. Keep its ledger for diagnosis."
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
              description: "Its key was copied or stolen, its directory was restored from an old copy, its disk is faulty, or it is lying."
      - eval_time: 0m
        alertname: CredimusLaneForked
      - eval_time: 2m
        alertname: CredimusLaneForked
        exp_alerts:
          - exp_labels: {severity: "critical", member: "3", name: "m3"}
            exp_annotations:
              summary: "The lane of m3 has forked"
              description: "It signed two batches with the same sequence number, so its lane is sealed."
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
              description: "The group has no quorum, or this member is cut off from it."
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
              description: "They are reachable, so its clock may be fast, or too few of them are voting."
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
              description: "Its ledger was lost or outdated, and its lane has not been renewed."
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
              description: "Evidence dated more than half a second ahead waits until the other clocks catch up."
          - exp_labels: {severity: "warning", instance: "c", job: "credimus"}
            exp_annotations:
              summary: "The clock of c is wrong, or was, by 1h 0m 0s"
              description: "Evidence dated more than half a second ahead waits until the other clocks catch up."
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
              description: "Too few members have signed, so verdicts stay provisional."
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
              description: "If enough members report this, certificates need more signatures until the partition heals."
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
              description: "Too many members report a partition."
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
              description: "The other member is down, or the link between the two is."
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
              description: "It is catching up too slowly, or not at all."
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
              description: "It lost its ledger, and cannot vote until a quorum has replied."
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
              description: "Votes and blocks are still written."
      - eval_time: 0m
        alertname: CredimusDiskFull
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "b", job: "credimus"}
            exp_annotations:
              summary: "b is paused: its disk is full"
              description: "It resumes as soon as space is freed. Do not delete its ledger."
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
              description: "It does not vote, and its answers grow old."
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
              description: "The peer runs a different version or sends invalid frames; the log names it."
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
              description: "Its reports deviate from the others', and count for less while they do."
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
              description: "The group cannot serve these requests right now; the responses say why."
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
              description: "Its objections keep these entries out of the block lists."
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
              description: "Beyond it, some of its reports stop counting. `credimus members` shows which budget it is."
      - eval_time: 15m
        alertname: CredimusListBlanket
        exp_alerts:
          - exp_labels: {severity: warning, topic: threats, member: "1", name: m1}
            exp_annotations:
              summary: "m1 reports a large part of the internet in threats"
              description: "It seconds whatever the others report there, so entries take one witness fewer."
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
              description: "Once it is full, each member can add only its share."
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
              description: "A client is sending too many requests, or the limit is too low."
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
              description: "A part of it can't be read or renewed, or was refused. Blocking goes on."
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
              description: "Renew it and reload the member."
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
              description: "It blocks by its old list until that expires, and then nothing."
          - exp_labels: {severity: "critical", instance: "d", topic: "threats"}
            exp_annotations:
              summary: "d has no fresh list of threats"
              description: "It blocks by its old list until that expires, and then nothing."
      - eval_time: 20m
        alertname: CredimusFollowerFailing
        exp_alerts:
          - exp_labels: {severity: "critical", instance: "b", topic: "threats", part: "file"}
            exp_annotations:
              summary: "the follower at b does not pass its list on"
              description: "It is down, or one of its parts fails; its log says why."
      - eval_time: 20m
        alertname: CredimusSourceRefused
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "c", topic: "threats", source: "https://one.example"}
            exp_annotations:
              summary: "https://one.example has sent a list that does not verify"
              description: "The follower has kept its list, and asks its other sources."
  - name: a feed that fails and then goes stale, and one that recovers
    interval: 5m
    input_series:
      - series: 'credimus_source_failing{instance="a", job="credimus", kind="feed", topic="threats", source="drop"}'
        values: "1x100"
      - series: 'credimus_source_stale{instance="a", job="credimus", kind="feed", topic="threats", source="drop"}'
        values: "0x84 1x15"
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
              description: "The member's status has the cause."
      - eval_time: 8h
        alertname: CredimusSourceFailing
      - eval_time: 8h
        alertname: CredimusSourceStale
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", kind: "feed", topic: "threats", source: "drop"}
            exp_annotations:
              summary: "the feed drop of a is stale"
              description: "It has had no success for days, and its old reports still count."
  - name: each cause of the status raises its own alert, and a harmless one none
    interval: 1m
    input_series:
      - series: 'credimus_cause{instance="a", job="credimus", cause="file_unusable"}'
        values: "1x20"
      - series: 'credimus_cause{instance="a", job="credimus", cause="follower_failing"}'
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
              description: "Its status says why, and what to do."
      - eval_time: 15m
        alertname: CredimusBansNotApplied
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "follower_failing"}
            exp_annotations:
              summary: "a follower of a does not apply its list (follower_failing)"
              description: "The member's status names the follower."
      - eval_time: 15m
        alertname: CredimusFileDamaged
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "file_damaged"}
            exp_annotations:
              summary: "a file of a was damaged or lost (file_damaged)"
              description: "The member's status names the file. Check the disk."
      - eval_time: 15m
        alertname: CredimusBackupFailed
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "backup_failed"}
            exp_annotations:
              summary: "the last backup of a has failed"
              description: "The journal of its backup's unit says why."
      - eval_time: 15m
        alertname: CredimusRoomRunsOut
        exp_alerts:
          - exp_labels: {severity: "warning", instance: "a", job: "credimus", cause: "host_room"}
            exp_annotations:
              summary: "a will run out of room (host_room)"
              description: "Its status says how to make more."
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
              description: "Fewer attackers are blocked. The member's status has the cause."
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
              description: "Its firewall has an old list."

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
              description: "Its bans or unbans are refused. It may have been broken into."
      - eval_time: 20m
        alertname: CredimusHostOverBounds
