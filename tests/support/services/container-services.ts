import { randomUUID } from 'node:crypto';
import { MySqlContainer } from '@testcontainers/mysql';
import { RedisContainer } from '@testcontainers/redis';
import { getContainerRuntimeClient } from 'testcontainers';
import { freePorts } from '../free-ports.ts';
import { mysqlService } from './mysql-service.ts';
import { answersPing } from './redis-server.ts';
import type { DatabaseService, RedisService } from './service.ts';
import { waitFor } from '../wait.ts';

const mysqlPort = 3306;
const redisPort = 6379;
/** Docker publishes the ports of containers on all addresses of the machine. */
const password = randomUUID();

export async function mysqlContainer(): Promise<DatabaseService> {
  // With a fixed port, the port stays the same when the container is restarted.
  const [port = 0] = await freePorts(1);
  const container = await new MySqlContainer('mysql:8.4')
    .withRootPassword(password)
    .withUserPassword(password)
    // Loading the time zones takes most of a first start.
    .withEnvironment({ MYSQL_INITDB_SKIP_TZINFO: '1' })
    .withExposedPorts({ container: mysqlPort, host: port })
    .withStartupTimeout(120_000)
    .start();
  const { container: containers } = await getContainerRuntimeClient();
  const engine = containers.getById(container.getId());
  const url = `mysql://root:${password}@${container.getHost()}:${port}/instaface`;
  const service = await mysqlService({
    url,
    origin: 'container',
    faults: {
      kill: async () => {
        await engine.kill();
      },
      restart: async () => {
        await engine.start();
        await waitFor('MySQL to answer again', () => serverAnswers(url), 60_000);
      },
      pause: async () => {
        await engine.pause();
      },
      resume: async () => {
        await engine.unpause();
      },
    },
    stop: async () => {
      await container.stop();
    },
  });
  return service;
}

async function serverAnswers(url: string): Promise<boolean> {
  await mysqlService({ url, origin: 'container', faults: null, stop: () => Promise.resolve() });
  return true;
}

export async function redisContainer(): Promise<RedisService> {
  const [port = 0] = await freePorts(1);
  const container = await new RedisContainer('redis:8')
    .withPassword(password)
    // Makes Redis reachable from outside the container, whatever the image's configuration is, and keeps its data if it
    // is killed.
    .withCommand(['redis-server', '--bind', '0.0.0.0', '--appendonly', 'yes', '--appendfsync', 'always'])
    .withExposedPorts({ container: redisPort, host: port })
    .start();
  const { container: containers } = await getContainerRuntimeClient();
  const engine = containers.getById(container.getId());
  return {
    kind: 'redis',
    name: 'Redis 8 (container)',
    url: container.getConnectionUrl(),
    kill: async () => {
      await engine.kill();
    },
    restart: async () => {
      await engine.start();
      await waitFor('Redis to answer again', () => answersPing(container.getConnectionUrl()), 30_000);
    },
    stop: async () => {
      await container.stop();
    },
  };
}
