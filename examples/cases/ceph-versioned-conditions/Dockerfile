# Ceph 20.2.4, from Debian unstable. Once that has moved on, the packages come from Debian's snapshots.
ARG DEBIAN_IMAGE=debian:13-slim
FROM ${DEBIAN_IMAGE}
ARG PACKAGES="ceph-mon=20.2.4+ds-2 ceph-osd=20.2.4+ds-2 radosgw=20.2.4+ds-2"
ARG SNAPSHOT="--snapshot 20261031T000000Z -o Acquire::Check-Valid-Until=false"
ARG DEBIAN_FRONTEND=noninteractive

# The snapshots are served over TLS.
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates
RUN sed -i 's/^Suites: trixie trixie-updates$/Suites: sid/' /etc/apt/sources.list.d/debian.sources && apt-get update
RUN apt-get install -y --no-install-recommends $PACKAGES \
 || { apt-get update $SNAPSHOT && apt-get install -y --no-install-recommends $SNAPSHOT $PACKAGES; }
