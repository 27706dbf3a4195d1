/** Only for MySQL and MariaDB: rights, passwords, sessions that outlive their clients, lost answers, and unavailable servers. */
import type { Connection } from 'mysql2/promise';
import { expect, it, onTestFinished } from 'vitest';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { valueForm } from '#server/graph/query/property-indexes.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { checkDatabase, checkEachServer } from '#server/command-line/doctor.ts';
import { checkNoSessions } from '#server/store/recovered-store.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { storeProbe } from '#server/store/open-store.ts';
import { FrozenCommitProxy } from '#tests/support/cluster/frozen-commit-proxy.ts';
import { describeWithService, isMissing, privateDatabase } from '#tests/support/services/services.ts';
import { entryWith, friendPut, userPut } from '#tests/support/graphs/store-entries.ts';
import { claimOf, withStore } from '#tests/support/services/test-databases.ts';
import { waitFor } from '#tests/support/wait.ts';
import { connectToMysql } from '#tests/support/services/mysql-connection.ts';

const database = await privateDatabase();
const first = claimOf(1);
/** A takeover takes one or two seconds, and more on a busy machine. It would wait for ever if the other session were not ended. */
const takeoverMsMax = 15_000;

describeWithService('a store in MySQL', database, (service) => {
  it('needs only SELECT, INSERT, UPDATE and DELETE once the tables exist, even for a takeover', async () => {
    const url = service.freshUrl();
    await withStore(url, async (store) => {
      await store.claim(first);
    });
    const limited = await limitedUser(url, 'select, insert, update, delete');
    await withStore(limited, async (old) => {
      await old.claim(claimOf(2, 'n2'));
      await withStore(limited, async (store) => {
        const third = claimOf(3, 'n3');
        await store.claim(third);
        const effects = [userPut(1, { handle: 'h', name: 'Ann' }), friendPut(1, 2, 3)];
        await store.materialize({ ...third, after: at(0), entries: [entryWith(1, effects)] });
        const search = { kind: 'find', type: 'User', text: 'ann', isNear: false, after: null, length: 1 } as const;
        const { results } = await store.read({ keys: [], queries: [search], mutations: [] });
        expect(results).toMatchObject([{ kind: 'found', places: [{ id: 1 }] }]);
        const removed = { kind: 'entity-removed', id: 1 as EntityId, type: 'User' } as const;
        await store.materialize({ ...third, after: at(1), entries: [entryWith(2, [removed])] });
        expect(await asOfIndexOf(store)).toBe(2);
      });
    });
  });

  it('goes on searching if it may not create the table of a new index', async () => {
    const url = service.freshUrl();
    await withStore(url, async (store) => {
      await store.claim(first);
    });
    const limited = await limitedUser(url, 'select, insert, update, delete');
    const rank = { name: 'rank', kind: 'Int', list: false, required: false, defaultValue: undefined } as const;
    const act = async (store: GraphStore): Promise<void> => {
      await store.claim(claimOf(2));
      const effects = [userPut(1, { handle: 'h', name: 'Ann' })];
      await store.materialize({ ...claimOf(2), after: at(0), entries: [entryWith(1, effects)] });
      const search = { kind: 'find', type: 'User', text: 'ann', isNear: false, after: null, length: 1 } as const;
      const { results } = await store.read({ keys: [], queries: [search], mutations: [] });
      expect(results).toMatchObject([{ kind: 'found', places: [{ id: 1 }] }]);
    };
    await withStore(limited, act, { indexes: [{ type: 'User', property: rank, form: valueForm(rank) }] });
  });

  it('keeps texts as they are, whatever characters the server prefers', async () => {
    const url = service.freshUrl();
    await withStore(url, async (store) => {
      await store.claim(first);
    });
    // The server runs `init_connect` for users without administrative rights. `skip-character-set-client-handshake` has the same effect.
    await preferring(url, 'init_connect', 'set names latin1');
    await withStore(await limitedUser(url, 'select, insert, update, delete'), async (store) => {
      await store.claim(claimOf(2));
      const name = 'Zoë 漢字 😀';
      const key = { type: 'User', key: name } as const;
      const effects = [userPut(1, { handle: 'h', name }), { kind: 'key-put', ...key, id: 1 as EntityId } as const];
      await store.materialize({ ...claimOf(2), after: at(0), entries: [entryWith(1, effects)] });
      const keys = [{ kind: 'entity', id: 1 as EntityId } as const, { kind: 'unique', ...key } as const];
      const { values } = await store.read({ keys, queries: [], mutations: [] });
      expect(values).toMatchObject([{ entity: { properties: { name } } }, { id: 1 }]);
    });
  });

  it('searches even if the server limits the rows of a join', async () => {
    const url = service.freshUrl();
    await preferring(url, 'max_join_size', 1);
    await withStore(url, async (store) => {
      await store.claim(first);
      const effects = [1, 2].map((id) => userPut(id, { handle: `h${id}`, name: 'Ann Lee' }));
      await store.materialize({ ...first, after: at(0), entries: [entryWith(1, effects)] });
      const search = { kind: 'find', type: 'User', text: 'ann lee', isNear: false, after: null, length: 2 } as const;
      const { results } = await store.read({ keys: [], queries: [search], mutations: [] });
      expect(results).toMatchObject([{ places: [{ id: 1 }, { id: 2 }] }]);
    });
  });

  it('reports which rights are missing to create the tables', async () => {
    const url = service.freshUrl();
    await admin(url, async (connection) => {
      await connection.query(`create database ${schemaOf(url)}`);
    });
    const limited = await limitedUser(url, 'select, insert, update, delete');
    await expect(withStore(limited, nothing)).rejects.toMatchObject({
      kind: 'refused',
      message: expect.stringMatching(/grant all on/),
    });
  });

  it('reports that the password is refused, and never shows it', async () => {
    const url = new URL(service.freshUrl());
    url.password = 'wrong-secret';
    const opened = withStore(url.href, nothing);
    await expect(opened).rejects.toMatchObject({
      kind: 'refused',
      message: expect.stringMatching(/user or the password/),
    });
    await expect(opened).rejects.not.toMatchObject({ message: expect.stringMatching(/wrong-secret/) });
  });

  it('answers a probe without disturbing its writer, and a probe without a server fails in time', async () => {
    const url = service.freshUrl();
    const probe = storeProbe(url, 10_000) ?? expect.fail('MySQL can be probed');
    await expect(probe()).rejects.toThrow(/database/i);
    await withStore(url, async (store) => {
      await store.claim(first);
      await probe();
      await store.materialize({
        ...first,
        after: at(0),
        entries: [entryWith(1, [userPut(1, { handle: 'h', name: 'Ann' })])],
      });
    });
    const away = new URL(url);
    away.port = '1';
    await expect(storeProbe(away.href, 500)?.()).rejects.toThrow();
    expect(storeProbe('sqlite:/tmp/graph.db', 500)).toBeNull();
  });

  it('is unavailable if no server listens', async () => {
    const url = new URL(service.freshUrl());
    url.port = '1';
    await expect(withStore(url.href, nothing)).rejects.toMatchObject({ kind: 'unavailable' });
  });

  it('takes over from a session that still holds locks although its client is gone', async () => {
    const url = service.freshUrl();
    await withStore(url, async (store) => {
      await store.claim(first);
    });
    const zombie = await connect(url);
    zombie.on('error', () => {});
    await zombie.query('start transaction');
    await zombie.query('update materialized set log_term = log_term + 1');
    await zombie.query(`insert into association values (1, 'friend', 2, 3, '{}', 1)`);
    const start = performance.now();
    await withStore(url, async (store) => {
      const second = claimOf(2, 'n2');
      expect((await store.claim(second)).index).toBe(0);
      await store.materialize({ ...second, after: at(0), entries: [entryWith(1, [friendPut(1, 2, 4)])] });
      expect(performance.now() - start).toBeLessThan(takeoverMsMax);
    });
    await expect(zombie.query('commit')).rejects.toThrow();
  });

  it('ends other sessions that lock rows while it owns the database', async () => {
    const url = service.freshUrl();
    await withStore(url, async (store) => {
      await store.claim(first);
      await store.materialize({ ...first, after: at(0), entries: [entryWith(1, [friendPut(1, 2, 4)])] });
      const zombie = await connect(url);
      zombie.on('error', () => {});
      await zombie.query('start transaction');
      await zombie.query('select * from association for update');
      const start = performance.now();
      await store.materialize({ ...first, after: at(1), entries: [entryWith(2, [friendPut(1, 2, 5)])] });
      expect(performance.now() - start).toBeLessThan(takeoverMsMax);
      await expect(zombie.query('select 1')).rejects.toThrow();
    });
  });

  for (const how of ['commit-arrives', 'commit-is-lost'] as const) {
    it(`writes entries once although their COMMIT got no answer (${how})`, async () => {
      const url = new URL(await withTables(service.freshUrl()));
      const proxy = await FrozenCommitProxy.start(new URL(url));
      url.port = String(proxy.port);
      try {
        await withStore(url.href, async (store) => {
          await store.claim(first);
          proxy.freezeNext(how);
          const entries = [entryWith(1, [userPut(1, { handle: 'h', name: '' })])];
          await store.materialize({ ...first, after: at(0), entries });
          expect(proxy.frozen).toBe(1);
          const { asOfIndex, results } = await store.read({
            keys: [],
            queries: [{ kind: 'count-of-type', type: 'User' }],
            mutations: [],
          });
          expect({ asOfIndex, results }).toEqual({ asOfIndex: 1, results: [{ kind: 'number', value: 1 }] });
        });
      } finally {
        await proxy.close();
      }
    });
  }

  it.runIf(service.faults !== null)(
    'reads from the server to which it writes, after new connections go to another one',
    async () => {
      const other = await privateDatabase();
      if (isMissing(other)) return expect.fail(other.reason);
      onTestFinished(() => other.stop());
      const [old, promoted] = [new URL(service.freshUrl()), new URL(other.url)];
      promoted.pathname = old.pathname;
      const entries = [entryWith(1, []), entryWith(2, [])];
      await withStore(promoted.href, async (store) => {
        await store.claim(first);
        await store.materialize({ ...first, after: at(0), entries });
      });
      const proxy = await FrozenCommitProxy.start(new URL(old));
      onTestFinished(() => proxy.close());
      old.port = String(proxy.port);
      await withStore(old.href, async (store) => {
        const asOfIndexes = () => Promise.all([asOfIndexOf(store), asOfIndexOf(store)]);
        await store.claim(first);
        expect(await asOfIndexes()).toEqual([0, 0]);
        proxy.switchTo(promoted);
        expect((await store.claim(claimOf(2))).index).toBe(2);
        expect(await asOfIndexes()).toEqual([2, 2]);
      });
    },
  );

  it('claims a database again that went back to before its claim and closed its connections', async () => {
    const url = service.freshUrl();
    await withStore(url, async (store) => {
      await store.claim(claimOf(2));
      await admin(url, async (connection) => {
        await connection.query(`drop database ${schemaOf(url)}`);
      });
      await withStore(url, async (earlier) => {
        await earlier.claim(first);
      });
      await expect(store.materialize({ ...claimOf(2), after: at(0), entries: [entryWith(1, [])] })).rejects.toThrow();
      await store.open();
      expect(await store.claim(claimOf(2))).toMatchObject({ epoch: 2 });
    });
  });

  it('skips the servers of its URL that are away, as the commands do', async () => {
    const [nobody] = await freePorts(1);
    const url = service.freshUrl().replace('@', `@127.0.0.1:${nobody},`);
    const options = { timeoutMs: 5_000, log: { info: nothing, warn: nothing } };
    await withStore(url, async (store) => {
      await store.claim(first);
      await store.materialize({ ...first, after: at(0), entries: [entryWith(1, [])] });
      expect(await asOfIndexOf(store)).toBe(1);
      await expect(checkNoSessions(url, options)).rejects.toThrow('is in use');
    });
    await checkNoSessions(url, options);
    await storeProbe(url, 5_000)?.();
    expect(await checkDatabase(url, 5_000)).toMatchObject({ level: 'ok' });
    expect(await checkEachServer(url, 5_000)).toMatchObject([{ level: 'warning' }, { level: 'ok' }]);
  });

  // The next two tests change settings of the server, so they skip one that was given by its URL.
  it.skipIf(service.faults === null)('has a session again after the server has closed the idle one', async () => {
    const url = await withTables(service.freshUrl());
    await preferring(url, 'wait_timeout', 1);
    await withStore(url, async (store) => {
      await store.claim(first);
      const seen = new Set<string>();
      const look = async (connection: Connection): Promise<void> => {
        const [rows] = await connection.query('select id from information_schema.processlist where db = ?', [
          schemaOf(url),
        ]);
        for (const row of [rows].flat()) seen.add(JSON.stringify(row));
      };
      await admin(url, look);
      const before = seen.size;
      await expect
        .poll(() => admin(url, look).then(() => seen.size), { timeout: takeoverMsMax })
        .toBeGreaterThan(before);
    });
  });

  const readOnly = ['read_only', service.kind === 'mariadb' ? 'tx_read_only' : 'transaction_read_only'];
  it.skipIf(service.faults === null).each(readOnly)(
    'says for each server why it takes no writes: %s',
    async (setting) => {
      const [nobody] = await freePorts(1);
      await preferring(service.url, setting, 1);
      await expect(withStore(service.url.replace('@', `@127.0.0.1:${nobody},`), nothing)).rejects.toMatchObject({
        kind: 'unavailable',
        message: expect.stringMatching(/^no server takes writes: .*nothing listens there.*; .* is read-only$/),
      });
    },
  );

  it('creates its tables again in an empty database, and refuses a database that lacks some of them', async () => {
    const url = service.freshUrl();
    const entries = [entryWith(1, [userPut(1, { handle: 'h', name: 'Ann' })])];
    await withStore(url, async (store) => {
      await store.claim(first);
      await store.materialize({ ...first, after: at(0), entries });
      const [drop, create] = [`drop database ${schemaOf(url)}`, `create database ${schemaOf(url)}`];
      for (const [nth, statements] of [[drop], [drop, create]].entries()) {
        await admin(url, async (connection) => {
          for (const statement of statements) await connection.query(statement);
        });
        await expect(asOfIndexOf(store)).rejects.toMatchObject({ kind: 'refused' });
        const claim = claimOf(2 + nth);
        await store.open();
        expect((await store.claim(claim)).index).toBe(0);
        await store.materialize({ ...claim, after: at(0), entries });
        expect(await asOfIndexOf(store)).toBe(1);
      }
      await admin(url, async (connection) => {
        await connection.query(`drop table ${schemaOf(url)}.entity_word`);
      });
      await expect(store.claim(claimOf(4))).rejects.toMatchObject({
        kind: 'refused',
        message: expect.stringMatching(/lost tables \(entity_word\): restore it/),
      });
    });
  });

  it('does not end the sessions of its other connections', async () => {
    await withStore(service.freshUrl(), async (store) => {
      await store.claim(first);
      await Promise.all(Array.from({ length: 20 }, () => asOfIndexOf(store)));
      for (let index = 1; index <= 20; index++) {
        const write = store.materialize({ ...first, after: at(index - 1), entries: [entryWith(index, [])] });
        await Promise.all([write, asOfIndexOf(store), asOfIndexOf(store)]);
      }
    });
  });

  it.runIf(service.faults !== null)(
    'reports a server that does not answer as unavailable in time, and continues afterwards',
    async () => {
      await withStore(
        await withTables(service.freshUrl()),
        async (store) => {
          await untilInTime(() => store.claim(first));
          await untilInTime(() => asOfIndexOf(store));
          await service.pause();
          const start = performance.now();
          try {
            const entries = [entryWith(1, [])];
            const calls = [
              asOfIndexOf(store),
              store.materialize({ ...first, after: at(0), entries }),
              store.claim(claimOf(2)),
            ];
            for (const call of await Promise.allSettled(calls)) {
              expect(call).toMatchObject({ status: 'rejected', reason: { kind: 'unavailable' } });
            }
            expect(performance.now() - start).toBeLessThan(10_000);
          } finally {
            await service.resume();
          }
          await untilInTime(() => store.claim(claimOf(3)));
          await untilInTime(() => store.materialize({ ...claimOf(3), after: at(0), entries: [entryWith(1, [])] }));
        },
        { timeoutMs: 1_000 },
      );
    },
  );

  it.runIf(service.faults !== null)(
    'keeps committed data when the server is killed, and reconnects after its restart',
    async () => {
      await withStore(service.freshUrl(), async (store) => {
        await store.claim(first);
        await store.materialize({ ...first, after: at(0), entries: [entryWith(1, [friendPut(1, 2, 3)])] });
        await service.kill();
        await expect(asOfIndexOf(store)).rejects.toMatchObject({ kind: 'unavailable' });
        await service.restart();
        expect(await asOfIndexOf(store)).toBe(1);
        await store.materialize({ ...first, after: at(1), entries: [entryWith(2, [])] });
      });
    },
  );
});

function at(index: number): LogIndex {
  return index as LogIndex;
}

async function nothing(): Promise<void> {}

/** For tests with a short timeout: creating the tables may take longer. */
async function withTables(url: string): Promise<string> {
  await withStore(url, async (store) => {
    await store.claim(first);
  });
  return url;
}

/** A healthy server can miss a short timeout too. Any other failure rejects at once. */
async function untilInTime(call: () => Promise<unknown>): Promise<void> {
  const outcome = await waitFor('an answer in time', async () => {
    const [settled] = await Promise.allSettled([call()]);
    const isLate =
      settled.status === 'rejected' &&
      /did not answer|no commit was answered|no MySQL server answered/.test(String(settled.reason));
    return isLate ? null : settled;
  });
  if (outcome.status === 'rejected') throw outcome.reason;
}

async function asOfIndexOf(store: GraphStore): Promise<number> {
  return (await store.read({ keys: [], queries: [], mutations: [] })).asOfIndex;
}

function schemaOf(url: string): string {
  return new URL(url).pathname.slice(1);
}

async function connect(url: string): Promise<Connection> {
  const { hostname: host, port, username: user, password } = new URL(url);
  return connectToMysql({ host, port: Number(port), user, password, database: schemaOf(url) });
}

async function admin(url: string, act: (connection: Connection) => Promise<void>): Promise<void> {
  const { hostname: host, port, username: user, password } = new URL(url);
  const connection = await connectToMysql({ host, port: Number(port), user, password });
  await act(connection);
  await connection.end();
}

/** Gives new sessions another setting until the test ends. */
async function preferring(url: string, setting: string, value: string | number): Promise<void> {
  onTestFinished(() =>
    admin(url, async (connection) => {
      await connection.query(`set global ${setting} = default`);
    }),
  );
  await admin(url, async (connection) => {
    await connection.query(`set global ${setting} = ?`, [value]);
  });
}

/** The URL of a user who has these rights on the schema, and no others anywhere. */
async function limitedUser(url: string, rights: string): Promise<string> {
  const limited = new URL(url);
  limited.username = `limited_${schemaOf(url).split('_').at(-1)}`;
  limited.password = 'limited';
  await admin(url, async (connection) => {
    // A given server may still have the user of an earlier run.
    await connection.query(`drop user if exists ?@'%'`, [limited.username]);
    await connection.query(`create user ?@'%' identified by 'limited'`, [limited.username]);
    await connection.query(`grant ${rights} on ${schemaOf(url)}.* to ?@'%'`, [limited.username]);
  });
  return limited.href;
}
