# The values from which tools/generate/kubernetes makes deploy/kubernetes/. With them the files apply over those of 0.4.0.

stableAddresses: false
auth:
  existingSecret: martlet
env:
  - {name: MARTLET_HA_PROTOCOL_VERSION, value: "6"}
backup:
  enabled: true
