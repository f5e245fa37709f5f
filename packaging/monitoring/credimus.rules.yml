# Alerts for Prometheus. What each means and what to do next: docs/operate/operations.md, "Alerts".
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
          description: The member is stopped, hangs, or cannot be reached from here.
      - alert: CredimusDiverged
        expr: credimus_diverged == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has diverged from the other members"
          description: It has stopped participating. Keep its ledger for diagnosis.
      - alert: CredimusMisbehaviourProven
        expr: max by (member, name) (credimus_misbehaviour_proofs) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.name }} is proven to have misbehaved"
          description: Its key was copied or stolen, its directory was restored from an old copy, its disk is faulty, or it is lying.
      - alert: CredimusLaneForked
        expr: max by (member, name) (credimus_lane_forked) == 1
        labels:
          severity: critical
        annotations:
          summary: The lane of {{ $labels.name }} has forked
          description: It signed two batches with the same sequence number, so its lane is sealed.
      - alert: CredimusStalled
        expr: credimus_outstanding_batches > 0 and increase(credimus_blocks_total[10m]) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has batches that are not being ordered"
          description: The group has no quorum, or this member is cut off from it.
      - alert: CredimusLaneWaiting
        expr: credimus_lane_waiting_seconds > 60 unless credimus_partition_level == 3
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has evidence that its peers are not accepting"
          description: They are reachable, so its clock may be fast, or too few of them are voting.
      - alert: CredimusLaneClosed
        expr: credimus_lane_closed == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} can't sign evidence"
          description: Its ledger was lost or outdated, and its lane has not been renewed.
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
          description: Evidence dated more than half a second ahead waits until the other clocks catch up.
      - alert: CredimusNotCertified
        expr: credimus_height > credimus_final_height and changes(credimus_final_height[10m]) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has blocks that are not being certified"
          description: Too few members have signed, so verdicts stay provisional.
      - alert: CredimusPartition
        expr: credimus_partition_level >= 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot reach a large part of the group (level {{ $value }})"
          description: If enough members report this, certificates need more signatures until the partition heals.
      - alert: CredimusThresholdRaised
        expr: max(credimus_threshold_raised) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Certificates have needed the raised threshold for an hour
          description: Too many members report a partition.
      - alert: CredimusPeerSilent
        expr: credimus_peer_silence_seconds > 600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not heard from {{ $labels.name }} for {{ $value | humanizeDuration }}"
          description: The other member is down, or the link between the two is.
      - alert: CredimusBehind
        expr: scalar(max(credimus_height)) - credimus_height > 10
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} heights behind"
          description: It is catching up too slowly, or not at all.
      - alert: CredimusRecovering
        expr: credimus_recovering == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is still recovering"
          description: It lost its ledger, and cannot vote until a quorum has replied.
      - alert: CredimusDiskLow
        expr: credimus_disk_low == 1 and credimus_disk_full == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is low on disk space and refuses evidence"
          description: Votes and blocks are still written.
      - alert: CredimusDiskFull
        expr: credimus_disk_full == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is paused: its disk is full"
          description: It resumes as soon as space is freed. Do not delete its ledger.
      - alert: CredimusEngineDown
        expr: credimus_engine_down == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} gets no blocks from its CometBFT node"
          description: It does not vote, and its answers grow old.
      - alert: CredimusFramesRefused
        expr: rate(credimus_frames_refused_total[5m]) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is refusing frames from a peer"
          description: The peer runs a different version or sends invalid frames; the log names it.
      - alert: CredimusSuspected
        expr: max by (member, name) (credimus_member_suspicion) > 0.5
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} is under suspicion ({{ $value }})"
          description: Its reports deviate from the others', and count for less while they do.
      - alert: CredimusListHeldBack
        expr: max by (topic, member, name) (credimus_topic_held_back_ratio) > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} holds back {{ $value | humanizePercentage }} of {{ $labels.topic }}"
          description: Its objections keep these entries out of the block lists.
      - alert: CredimusListBudget
        expr: >-
          max by (topic, member, name) (credimus_topic_holes_used_ratio) > 0.8
          or max by (topic, member, name) (credimus_topic_resting_used_ratio) > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} has used {{ $value | humanizePercentage }} of a budget in {{ $labels.topic }}"
          description: Beyond it, some of its reports stop counting. `credimus members` shows which budget it is.
      - alert: CredimusListBlanket
        expr: >-
          max by (topic, member, name) (credimus_topic_covered_ipv4) > 2 ^ 26
          or max by (topic, member, name) (credimus_topic_covered_ipv6_48s) > 2 ^ 29
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} reports a large part of the internet in {{ $labels.topic }}"
          description: It seconds whatever the others report there, so entries take one witness fewer.
      - alert: CredimusSourceStale
        expr: credimus_source_stale == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the {{ $labels.kind }} {{ $labels.source }} of {{ $labels.instance }} is stale"
          description: It has had no success for days, and its old reports still count.
      - alert: CredimusSourceFailing
        expr: credimus_source_failing == 1 unless credimus_source_stale == 1
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "the {{ $labels.kind }} {{ $labels.source }} of {{ $labels.instance }} keeps failing"
          description: The member's status has the cause.
      - alert: CredimusListStale
        expr: credimus_source_list_stale == 1 unless on (job, instance, topic, source) credimus_source_stale == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.list }} does not count in the feed {{ $labels.source }} of {{ $labels.instance }}"
          description: Fewer attackers are blocked. The member's status has the cause.
      - alert: CredimusHostOverBounds
        expr: credimus_host_over_bounds == 1
        labels:
          severity: warning
        annotations:
          summary: "the host {{ $labels.host }} of {{ $labels.instance }} goes beyond its bounds ({{ $labels.reason }})"
          description: Its bans or unbans are refused. It may have been broken into.
      - alert: CredimusFollowerSilent
        expr: time() - max by (job, topic, token) (credimus_follower_last_visit_seconds) > 900
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.token }} has stopped following {{ $labels.topic }}"
          description: Its firewall has an old list.
      - alert: CredimusBansStopped
        expr: credimus_cause{cause=~"file_unusable|outdated|nobody_remembers|memory_lost|uncertifiable|key_copied|state_full|clock_in_doubt|clock_behind"} == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not pass bans on ({{ $labels.cause }})"
          description: Its status says why, and what to do.
      - alert: CredimusBansNotApplied
        expr: credimus_cause{cause=~"follower_failing|host_silent"} == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "a follower of {{ $labels.instance }} does not apply its list ({{ $labels.cause }})"
          description: The member's status names the follower.
      - alert: CredimusFileDamaged
        expr: credimus_cause{cause=~"file_damaged|file_lost"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "a file of {{ $labels.instance }} was damaged or lost ({{ $labels.cause }})"
          description: The member's status names the file. Check the disk.
      - alert: CredimusBackupFailed
        expr: credimus_cause{cause="backup_failed"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the last backup of {{ $labels.instance }} has failed"
          description: The journal of its backup's unit says why.
      - alert: CredimusRoomRunsOut
        expr: credimus_cause{cause=~"host_room|history_grows"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} will run out of room ({{ $labels.cause }})"
          description: Its status says how to make more.
      - alert: CredimusStateFilling
        expr: >-
          max by (job) (credimus_state_used_bytes / credimus_state_common_bytes) > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "the state of {{ $labels.job }} is {{ $value | humanizePercentage }} full"
          description: Once it is full, each member can add only its share.
      - alert: CredimusApiFailing
        expr: >-
          sum by (instance, job) (rate(credimus_http_answers_total{code="5xx"}[5m]))
          > 0.05 * sum by (instance, job) (rate(credimus_http_answers_total[5m])) + 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} answers many requests with 5xx"
          description: The group cannot serve these requests right now; the responses say why.
      - alert: CredimusClientsLimited
        expr: rate(credimus_http_requests_limited_total[5m]) > 1
        for: 10m
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} is rate-limiting a client"
          description: A client is sending too many requests, or the limit is too low.
      - alert: CredimusAllowListTrouble
        expr: credimus_allow_list_troubles > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "the allow list of {{ $labels.instance }} needs a look"
          description: A part of it can't be read or renewed, or was refused. Blocking goes on.
      - alert: CredimusCertificateExpiring
        expr: (credimus_http_tls_expiry_seconds > 0) - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "the TLS certificate of {{ $labels.instance }} ends within 14 days"
          description: Renew it and reload the member.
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
          description: It blocks by its old list until that expires, and then nothing.
      - alert: CredimusFollowerFailing
        expr: credimus_follow_trouble == 1 or up{job="credimus-follow"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "the follower at {{ $labels.instance }} does not pass its list on"
          description: It is down, or one of its parts fails; its log says why.
      - alert: CredimusSourceRefused
        expr: increase(credimus_follow_source_refusals_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.source }} has sent a list that does not verify"
          description: The follower has kept its list, and asks its other sources.
