# One member, whose API speaks TLS with a key that is mounted as a secret: docs/operate/configuration.md.
name: credimus

services:
  credimus:
    build:
      context: ../..
      dockerfile: packaging/container/Containerfile
    restart: unless-stopped
    stop_grace_period: 60s
    ports:
      - "7100:7100"
      - "8100:8100"
    volumes:
      - "${MEMBER_DIR:?the member's directory, owned by user 7100}:/var/lib/credimus/member"
    secrets: [tls.crt, tls.key]
    # Secrets keep the owner and mode that they have on the host.
    group_add: ["${TLS_GROUP:?the number of the group that may read the TLS key}"]
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits:
      nofile: 32768
      core: 0
    healthcheck:
      test: [CMD, credimus, status, .]
      # A long ledger is executed anew before the member answers.
      start_period: 1h

secrets:
  tls.crt:
    file: "${TLS_CERTIFICATE:?the certificate for the API, in PEM}"
  tls.key:
    file: "${TLS_KEY:?its key}"
