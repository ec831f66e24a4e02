# SPDX-License-Identifier: BSL-1.0
#
# Three nodes with one secret. See docs/operating/containers.md.
x-node: &node
  image: hearsay
  environment:
    HEARSAY_SEED: tcp://peers:7400
    HEARSAY_SECRET: ${HEARSAY_SECRET:?set it to the output of hearsay keys secret}
  networks:
    default:
      aliases: [peers] # one name for the addresses of all nodes
  read_only: true
  tmpfs: [/tmp]
  restart: unless-stopped
  stop_grace_period: 1m # a node hands over its last updates before it ends

services:
  alpha:
    <<: *node
    hostname: alpha
    volumes: ["alpha:/data"]
  beta:
    <<: *node
    hostname: beta
    volumes: ["beta:/data"]
  gamma:
    <<: *node
    hostname: gamma
    volumes: ["gamma:/data"]

volumes:
  alpha:
  beta:
  gamma:
