# conda-forge's build of MinIO RELEASE.2025-01-20T14-49-07Z. MinIO has withdrawn its own images.
ARG MICROMAMBA_IMAGE=mambaorg/micromamba:2
FROM ${MICROMAMBA_IMAGE}
USER root
RUN micromamba create -y -p /opt/minio -c conda-forge minio-server=2025.01.20.14.49.07 && micromamba clean -y --all
ENV PATH=/opt/minio/bin:$PATH MINIO_UPDATE=off
EXPOSE 9000
ENTRYPOINT ["minio"]
