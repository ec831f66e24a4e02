# SPDX-License-Identifier: BSL-1.0
#
# Alert rules for agents that Prometheus scrapes as the job `hearsay`. See docs/operating/monitoring.md.
groups:
  - name: hearsay
    rules:
      - alert: HearsayAgentDown
        expr: up{job="hearsay"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The agent at {{ $labels.instance }} does not answer.
          description: Check that it runs and is not frozen. Its log says why it has ended.

      - alert: HearsayCannotSave
        expr: hearsay_problems{kind="cannot_save"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The agent at {{ $labels.instance }} cannot save updates.
          description: Free some space, repair the disk, or mount the data folder again.

      - alert: HearsayDiskNearlyFull
        expr: hearsay_problems{kind=~"disk_nearly_full|no_room_for_files"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The disk of the agent at {{ $labels.instance }} has little room.
          description: Free some space, or erase the largest objects and files, which hearsay status lists.

      - alert: HearsayMemberDown
        expr: hearsay_problems{kind="member_dead"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The agent at {{ $labels.instance }} believes that a member is dead.
          description: hearsay status names it. Start it again, or remove it with hearsay forget NAME.

      - alert: HearsayMemberBehind
        expr: hearsay_max_member_lag_seconds > 60 or ignoring (kind) hearsay_problems{kind="member_behind"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A member does not keep up with the updates of the agent at {{ $labels.instance }}.
          description: hearsay status names it. Look at its disk and its link.

      - alert: HearsayWrongClock
        expr: hearsay_problems{kind=~"own_clock|member_clock"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The agent at {{ $labels.instance }} has found a wrong clock.
          description: hearsay status says whose it is. Set it, and run a time service.

      - alert: HearsaySeedSilent
        expr: hearsay_problems{kind="seed_silent"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A seed of the agent at {{ $labels.instance }} does not answer.
          description: Check the secret or the keys, the cluster name and the network.

      - alert: HearsayOtherProblem
        expr: >-
          hearsay_problems{kind!~"cannot_save|disk_nearly_full|no_room_for_files|member_dead|member_behind|own_clock|member_clock|seed_silent"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The agent at {{ $labels.instance }} has a problem of the kind {{ $labels.kind }}.
          description: hearsay status describes it, and says what to do.

      - alert: HearsayDataOnlyHere
        expr: (hearsay_objects_only_here > 0 or hearsay_files_only_here > 0) and sum without (state) (hearsay_members) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The agent at {{ $labels.instance }} has data that no other member has.
          description: Do not retire this machine. Bring another member back, or make a backup here.

      - alert: HearsayObjectGrowsFast
        expr: hearsay_largest_object_bytes{rank="1"} > 10e6 and hearsay_largest_object_bytes > 2 * hearsay_largest_object_bytes offset 1h
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The largest object of the agent at {{ $labels.instance }} has doubled within an hour.
          description: hearsay status names it. Stop the program that fills it.

      - alert: HearsayMassDeletion
        expr: hearsay_shrunk_objects > 0
        labels: {severity: info}
        annotations:
          summary: An object of the agent at {{ $labels.instance }} has lost half of its entries or more.
          description: hearsay status names it. If that was a mistake, undo it with hearsay restore BACKUP NAME.

      - alert: HearsayStrangerConnects
        expr: increase(hearsay_untrusted_total[1h]) + increase(hearsay_handshakes_failed_total[1h]) > 0
        for: 10m
        labels: {severity: info}
        annotations:
          summary: A machine without the right secret or key connects to the agent at {{ $labels.instance }}.
          description: Correct the secret of that machine, or close the port with a firewall.
