// Lets `image build --system python-shop` add the packages of this shop. This system is never started.
import { defineSystem } from 'faultline';

const unused = () => Promise.reject(new Error('use --compose tests/python-shop/docker-compose.yml'));

export default defineSystem({
  name: 'python-shop',
  description: 'The packages of the shop in Python.',
  packages: ['gunicorn', 'nginx-light', 'python3-flask', 'python3-psycopg2', 'python3-redis', 'python3-rq'],
  ports: ['client'],
  peerPorts: [],
  workloads: ['register'],
  start: unused,
  ready: unused,
  client: { open: unused },
});
