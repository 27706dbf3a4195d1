// Goal: if the database is replaced by an empty one, the nodes fill it again, even if nobody writes. Method: drop the schema while three
// nodes run in this process, then send a query that only the database can answer.
import { expect, it, onTestFinished } from 'vitest';
import { createUser, idOf, read } from '#tests/support/graphs/graph-operations.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { describeWithService, sharedDatabase } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';
import { connectToMysql } from '#tests/support/services/mysql-connection.ts';

/** A query that only the database can answer. */
const users = { kind: 'entities-of-type', type: 'User', before: null, length: 5 } as const;

const database = await sharedDatabase();

describeWithService('a cluster over MySQL', database, (service) => {
  it('fills an empty database from its log', async () => {
    const databaseUrl = service.freshUrl();
    const cluster = await InProcessCluster.startSteady({ databaseUrl });
    onTestFinished(() => cluster.close());
    const leader = await cluster.leader();
    const user = await createUser(leader, 'somebody');
    await waitFor('the database to have it', () => leader.health().materializedIndex >= user.commit.index);
    const schema = new URL(databaseUrl).pathname.slice(1);
    // Does not select the schema, because the leader ends such sessions when it claims the database again.
    const connection = await connectToMysql(new URL('/', databaseUrl).href);
    onTestFinished(() => connection.end());
    await connection.query(`drop database ${schema}`);
    // The leader may be quicker.
    await connection.query(`create database if not exists ${schema}`);
    const look = () =>
      read(leader, (session, misses) => {
        const found = session.query(users);
        if (found === undefined) misses.queries.push(users);
        return found;
      });
    const { value } = await waitFor('an answer', look, 90_000);
    expect(value).toMatchObject({ ids: [idOf(user)] });
    expect(cluster.ends).toEqual([]);
  });
});
