import { expect, it } from 'vitest';
import { answersPing } from './redis-server.ts';
import { describeWithService, privateDatabase, privateRedis } from './services.ts';
import { connectToMysql } from './mysql-connection.ts';

const database = await privateDatabase();
const redis = await privateRedis();

describeWithService('a database for tests', database, (service) => {
  it('returns a new schema name each time', () => {
    expect(service.freshUrl()).not.toBe(service.freshUrl());
  });

  it.runIf(service.faults !== null)('keeps committed data after a kill and a restart', async () => {
    const url = new URL(service.url);
    const connect = () =>
      connectToMysql({ host: url.hostname, port: Number(url.port), user: url.username, password: url.password });
    const before = await connect();
    before.on('error', () => {});
    await before.query('create database kept');
    await service.kill();
    await expect(connect()).rejects.toThrow(/ECONNREFUSED/);
    await service.restart();
    const after = await connect();
    const [rows] = await after.query(`show databases like 'kept'`);
    expect(rows).toHaveLength(1);
    await after.query('drop database kept');
    await after.end();
  });
});

describeWithService('a Redis for tests', redis, (service) => {
  it('answers', async () => {
    expect(await answersPing(service.url)).toBe(true);
  });
});
