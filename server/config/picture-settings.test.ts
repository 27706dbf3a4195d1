import { expect, test } from 'vitest';
import { describeConfig, readConfig } from './read-config.ts';

const keys = { AWS_ACCESS_KEY_ID: 'name', AWS_SECRET_ACCESS_KEY: 'hidden' };
const mysql = { DATABASE_URL: 'mysql://app@db.example/graph?tls=on' };
const machines = {
  ...mysql,
  INSTAFACE_PEERS: 'n2=two.example:4100',
  INSTAFACE_PEER_TLS: 'off',
  INSTAFACE_CLUSTER_SECRET: 'a secret of the cluster',
};
const described = (env: Record<string, string>) =>
  describeConfig(readConfig({ flags: { id: 'n1', data: '/data/n1' }, env }));

test.each([
  ['/a b/graph.db.pictures', { DATABASE_URL: 'sqlite:///a%20b/graph.db' }],
  ['/data/pictures', mysql],
  ['none', machines],
  ['/shared', { ...machines, INSTAFACE_PICTURE_STORE: '/shared' }],
  ['s3://photos/app/', { ...keys, INSTAFACE_PICTURE_STORE: 's3://photos/app?region=eu-west-1' }],
])('the store is %s', (store, env) => {
  expect(described(env)['pictureStore']).toBe(store);
});

test('a bucket needs credentials, and a valid address that errors do not repeat', () => {
  expect(() => described({ INSTAFACE_PICTURE_STORE: 's3://photos' })).toThrow('AWS_ACCESS_KEY_ID');
  for (const address of ['s3://name:hidden@photos', 's3://photos?key=hidden', 's3://photos?endpoint=hidden'])
    expect(() => described({ ...keys, INSTAFACE_PICTURE_STORE: address })).toThrow(/^(?!.*hidden).*another form/);
});
