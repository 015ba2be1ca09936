ARG DEBIAN_IMAGE=debian:12
FROM ${DEBIAN_IMAGE}

# Without the first line, the package would try to create a database during the build.
RUN echo 'redmine redmine/instances/default/dbconfig-install boolean false' | debconf-set-selections \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends redmine redmine-pgsql puma

WORKDIR /usr/share/redmine
COPY database.yml /etc/redmine/default/
RUN echo "gem 'puma'" > Gemfile.local

USER www-data
# Rails dumps the schema after a migration, and this user may not write to its usual file.
ENV RAILS_ENV=production REDMINE_LANG=en SCHEMA=/dev/null
EXPOSE 3000
CMD ["puma", "--port", "3000", "--threads", "5:5"]
