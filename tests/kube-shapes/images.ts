/** Images that start like the published ones, with Debian's PostgreSQL and Patroni inside. */
import type { StandIn } from '../../clusters/docker/testing/stand-in.js';
import { standIn as patroni } from '../../clusters/docker/testing/stand-ins/patroni.js';
import { textOf } from '../doc-commands.js';

const PATH = 'ENV PATH=/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

function image(name: string, files: readonly string[], changes: readonly string[], setup = ''): StandIn {
  const scripts = () => Object.fromEntries(files.map((file) => [file, textOf(`tests/kube-shapes/${file}`)]));
  return { name, base: patroni.base, scripts, setup, changes: [PATH, ...changes] };
}

export const IMAGES: Readonly<Record<string, StandIn>> = {
  'postgres:17': image(
    'library/postgres',
    ['single.sh'],
    ['ENV PGDATA=/var/lib/postgresql/data', 'VOLUME /var/lib/postgresql/data', 'ENTRYPOINT ["single.sh"]'],
  ),
  'bitnami/postgresql:17': image(
    'bitnami/postgresql',
    ['single.sh'],
    ['ENTRYPOINT ["single.sh"]'],
    'useradd --uid 1001 bitnami',
  ),
  'zalando/spilo-17': image('zalando/spilo-17', ['spilo.sh'], ['ENTRYPOINT ["spilo.sh"]']),
  'cloudnative-pg/postgresql:17': image('cloudnative-pg/postgresql', ['manager.sh', 'operator.sh'], ['USER postgres']),
  'rancher/mirrored-coreos-etcd:v3.5.12': image('distroless/etcd', [], [], 'rm /bin/sh /bin/cat'),
};
