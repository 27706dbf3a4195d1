// Goal: people who share the runs of a live query get only their own answers, on gateway threads and after a failover. Method: at each of three nodes,
// the members of two clubs hold the same query. The texts of the notes tell who may have got an answer.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { newFolder } from '#tests/functions/app-with-functions.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { metricOf } from '#tests/support/cluster/preloading.ts';
import { waitFor } from '#tests/support/wait.ts';

const types = `
  type Person @entity(key: "name") @subject @access(read: ["everybody"]) { name: String!  club: Club @association(type: "in", inverse: "has") }
  type Club @entity @access(read: ["everybody"]) { members: [Person!]! @association(type: "has", inverse: "in") }
  type Note @entity @access(read: ["club.members"]) { text: String  club: Club @association(type: "of", inverse: "keeps") }`;
const clubs = ['chess', 'choir'] as const;
const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';

/** Collects the texts of each answer. The client begins at the first of the nodes. */
function hold(name: string, urls: readonly string[], seen: number) {
  const client = connect(urls, { token: `as:${name}` });
  onTestFinished(() => client.close());
  client.connection.see(seen);
  const answers: string[] = [];
  const take = (answer: unknown): void => {
    const texts = JSON.stringify(answer).match(/(?<="text":")[^"]+/g);
    answers.push(texts?.join() ?? JSON.stringify(answer));
  };
  client.watch({ query: '{ notes { nodes { text } } }' }, { next: take, error: take, complete: () => {} });
  return { name, answers };
}

test('people who share a live query get only their own answers', async () => {
  const schema = join(newFolder(), 'instaface.graphql');
  writeFileSync(schema, types);
  const env = { INSTAFACE_SCHEMA: schema, INSTAFACE_SOCIAL: '0', INSTAFACE_GATEWAY_THREADS: '1' };
  const cluster = await startSteadyCluster({ env });
  onTestFinished(() => cluster.stop());
  const operator = connect(cluster.urls);
  onTestFinished(() => operator.close());
  const write = async (...operations: readonly object[]) =>
    (await operator.mutate<{ batch: { ids: string[] } }>(batch, { operations })).batch.ids;
  const clubOf = new Map(Object.entries({ ada: 0, bob: 0, cyd: 0, dan: 1, eve: 1 }));
  const clubIds = await write(...clubs.map(() => ({ createClub: {} })));
  const notes = await write(...clubs.map((club, nth) => ({ createNote: { text: `${club} 0`, club: clubIds[nth] } })));
  const [ada] = await write(...[...clubOf].map(([name, nth]) => ({ createPerson: { name, club: clubIds[nth] } })));
  const seen = operator.connection.seen;
  const holders = cluster.urls.flatMap((url, nth, all) =>
    [...clubOf.keys()].map((name) => hold(name, [url, ...all.toSpliced(nth, 1)], seen)),
  );

  let round = 0;
  const textFor = (name: string): string => `${clubs[clubOf.get(name) ?? 0]} ${round}`;
  const allowed = new Set<string>();
  const check = async (): Promise<void> => {
    for (const name of clubOf.keys()) allowed.add(`${name}: ${textFor(name)}`);
    await expect
      .poll(() => holders.map(({ answers }) => answers.at(-1)))
      .toEqual(holders.map(({ name }) => textFor(name)));
    expect(new Set(holders.flatMap(({ name, answers }) => answers.map((text) => `${name}: ${text}`)))).toEqual(allowed);
  };
  const changeNotes = async (): Promise<void> => {
    round += 1;
    await write(...notes.map((id, nth) => ({ updateNote: { id, text: `${clubs[nth]} ${round}` } })));
    await check();
  };
  const hits = async (): Promise<number> => {
    const running = cluster.nodes.filter((node) => node.running);
    const counts = await Promise.all(running.map(({ url }) => metricOf(url, 'instaface_kept_answer_hits_total')));
    return counts.reduce((sum, count) => sum + count);
  };
  /** `ownHits`: those of people who have a second connection to one node. */
  const changeUntilShared = async (ownHits: number): Promise<void> => {
    const isShared = async (): Promise<boolean> => {
      const before = await hits();
      await changeNotes();
      return (await hits()) - before > ownHits;
    };
    await waitFor('people to share a run', isShared);
  };
  const moveAda = async (club: number): Promise<void> => {
    clubOf.set('ada', club);
    await write({ updatePerson: { id: ada, club: clubIds[club] } });
    await check();
    await changeNotes();
  };

  await check();
  await changeUntilShared(0);
  await moveAda(1);
  await (await cluster.leader()).kill();
  await moveAda(0);
  await changeUntilShared(clubOf.size);
  await moveAda(1);
});
