/**
 * Databases and Redis for tests, from the first of these sources: the server at TEST_DATABASE_URL or TEST_REDIS_URL; a
 * container, if a Docker engine answers (not with TEST_SERVICES=local); a private server, if its program is installed;
 * otherwise none, with the reason. Servers that already run on the machine are never used. With REQUIRE_SERVICES=1 a
 * missing service is a failure.
 */
import { afterAll, describe } from 'vitest';
import { leaveOut } from '#consensus/storage/testing/requirements.ts';
import { dockerMissing } from './docker-engine.ts';
import type { DatabaseService, MissingService, RedisService } from './service.ts';
import { mysqlService } from './mysql-service.ts';
import { privateDatabaseServer, type PrivateDatabaseOptions } from './private-database.ts';
import { answersPing, privateRedisServer } from './redis-server.ts';

export async function privateDatabase(options: PrivateDatabaseOptions = {}): Promise<DatabaseService | MissingService> {
  const given = process.env['TEST_DATABASE_URL'];
  if (given) return givenDatabase(given);
  const noDocker = await dockerMissing();
  if (noDocker === null) return (await import('./container-services.ts')).mysqlContainer();
  const server = await privateDatabaseServer(options);
  return server ?? missing('mariadbd or mysqld', 'TEST_DATABASE_URL', noDocker);
}

/**
 * For suites that use only schemas of their own, and neither break the server nor change its settings. A MySQL takes many seconds to start,
 * so `npm run test:all` starts one for all of them.
 */
export function sharedDatabase(): Promise<DatabaseService | MissingService> {
  const shared = process.env['TEST_SHARED_DATABASE_URL'];
  return shared ? givenDatabase(shared) : privateDatabase();
}

export async function privateRedis(): Promise<RedisService | MissingService> {
  const given = process.env['TEST_REDIS_URL'];
  if (given) return givenRedis(given);
  const noDocker = await dockerMissing();
  if (noDocker === null) return (await import('./container-services.ts')).redisContainer();
  return (await privateRedisServer()) ?? missing('redis-server', 'TEST_REDIS_URL', noDocker);
}

interface FoundService {
  readonly kind: string;
  readonly name: string;
  /** Absent if nothing was started. May be called several times. */
  stop?(): Promise<void>;
}

/**
 * A suite that needs a service. Without it the suite is skipped, with the reason in its name, or fails with
 * REQUIRE_SERVICES=1. A server is stopped after the last test of the file.
 */
export function describeWithService<Service extends FoundService>(
  name: string,
  service: Service | MissingService,
  suite: (service: Service) => void,
): void {
  if (!isMissing(service)) {
    afterAll(() => service.stop?.());
    describe(`${name}, ${service.name}`, () => suite(service));
    return;
  }
  leaveOut(name, service.reason);
}

export function isMissing(service: { readonly kind: string }): service is MissingService {
  return service.kind === 'none';
}

function missing(program: string, variable: string, noDocker: string): MissingService {
  return { kind: 'none', reason: `no ${program}, no ${variable}, no Docker engine (${noDocker})` };
}

function givenDatabase(url: string): Promise<DatabaseService> {
  return mysqlService({ url, origin: 'given', faults: null, stop: () => Promise.resolve() });
}

async function givenRedis(url: string): Promise<RedisService> {
  if (!(await answersPing(url))) throw new Error('the server at TEST_REDIS_URL does not answer');
  return { kind: 'redis', name: 'Redis (given)', url, kill: null, restart: null, stop: () => Promise.resolve() };
}
