// Ada lends a drill to her neighbours. Each test has a graph of its own, in memory.
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { start, type Graph, type Operations } from 'instaface';
import {
  AddPersonDocument,
  AddReviewDocument,
  AddToolDocument,
  BorrowDocument,
  GiveBackDocument,
  ShelfDocument,
} from './generated/graphql.ts';
import { forgetLoans } from './instaface.functions.ts';

test('of all neighbours who want a tool at once, one gets it, until it is back', async (context) => {
  const graph = await start({ memory: true });
  context.after(() => graph.stop());
  const { ada, bob, cyd, drill } = await neighbours(graph);
  const attempts = await Promise.allSettled([bob, cyd].map((person) => borrow(person, drill)));
  assert.deepEqual(attempts.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
  await assert.rejects(borrow(bob, drill), { code: 'REFUSED', message: 'Drill is lent' });
  await ada.mutate(GiveBackDocument, { loan: (await lastLoan(ada))?.id ?? '' });
  await borrow(bob, drill);
  const loan = (await lastLoan(bob))?.id ?? '';
  await assert.rejects(cyd.mutate(GiveBackDocument, { loan }), { code: 'FORBIDDEN' });
  const extend =
    'mutation ($loan: ID!) { updateLoan(input: { id: $loan, end: "2999-01-01T00:00:00Z" }) { loan { id } } }';
  await assert.rejects(bob.mutate(extend, { loan }), { message: 'a loan cannot be extended' });
});

test('the owner of a tool reads the phone number of who has it', async (context) => {
  const graph = await start({ memory: true });
  context.after(() => graph.stop());
  const { ada, bob, cyd, drill } = await neighbours(graph);
  await borrow(bob, drill);
  const phones = [ada, bob, cyd].map(async (reader) => (await lastLoan(reader))?.borrower.phone);
  assert.deepEqual(await Promise.all(phones), ['555-bob', '555-bob', null]);
});

test('borrowers give one to five stars, and nobody else does', async (context) => {
  const graph = await start({ memory: true });
  context.after(() => graph.stop());
  const { bob, cyd, drill } = await neighbours(graph);
  await borrow(bob, drill);
  const review = (person: Neighbour, stars: number) =>
    person.mutate(AddReviewDocument, { input: { tool: drill, author: person.id, stars } });
  await assert.rejects(review(cyd, 5), { code: 'FORBIDDEN' });
  await assert.rejects(review(bob, 6), { code: 'BAD_INPUT' });
  await review(bob, 5);
  await review(bob, 4);
  const { tools } = await cyd.query(ShelfDocument, { orderBy: { rating: 'DESC' } });
  assert.partialDeepStrictEqual(tools?.nodes, [{ name: 'Drill', rating: 4.5, reviewCount: 2 }]);
});

test('the owner gets a message, also if the mail service fails at first', async (context) => {
  const graph = await start({ memory: true });
  context.after(() => graph.stop());
  const { bob, drill } = await neighbours(graph);
  const keys: unknown[] = [];
  const mail = createServer((request, response) => {
    keys.push(request.headers['idempotency-key']);
    response.writeHead(keys.length === 1 ? 503 : 200).end();
  });
  await new Promise<void>((resolve) => mail.listen(0, '127.0.0.1', resolve));
  process.env['MAIL_URL'] = `http://127.0.0.1:${(mail.address() as AddressInfo).port}/`;
  await borrow(bob, drill);
  const open = '{ jobs(where: { function: { eq: "tellOwner" } }) { totalCount } }';
  for await (const { jobs } of graph.live<{ jobs: { totalCount: number } }>(open)) if (jobs.totalCount === 0) break;
  mail.close();
  assert.equal(keys.length, 2);
  assert.equal(keys[0], keys[1]);
});

test('old loans are forgotten, and others are not', async (context) => {
  const graph = await start({ memory: true });
  context.after(() => graph.stop());
  const { ada, bob, drill } = await neighbours(graph);
  await borrow(bob, drill);
  const old = { tool: drill, borrower: bob.id, start: '2020-01-01T00:00:00Z', end: '2020-01-02T00:00:00Z' };
  await graph.mutate('mutation ($old: CreateLoanInput!) { createLoan(input: $old) { commit { index } } }', { old });
  await forgetLoans(null, graph);
  const { loans } = await ada.query<{ loans: { totalCount: number } }>('{ loans { totalCount } }');
  assert.equal(loans.totalCount, 1);
});

interface Neighbour extends Operations {
  readonly id: string;
}

async function neighbours(graph: Graph) {
  const [ada, bob, cyd] = [await join(graph, 'Ada'), await join(graph, 'Bob'), await join(graph, 'Cyd')];
  const { createTool } = await ada.mutate(AddToolDocument, {
    input: { name: 'Drill', kind: 'WORKSHOP', owner: ada.id },
  });
  return { ada, bob, cyd, drill: createTool?.tool?.id ?? '' };
}

/** Creates the person to whom tokens with this name belong. */
async function join(graph: Graph, name: string): Promise<Neighbour> {
  const handle = name.toLowerCase();
  const own = graph.as(handle);
  const input = { handle, name, phone: `555-${handle}` };
  const { createUser } = await own.mutate(AddPersonDocument, { input });
  return { ...own, id: createUser?.user?.id ?? '' };
}

function borrow(person: Neighbour, tool: string) {
  return person.mutate(BorrowDocument, { tool, days: 3 });
}

async function lastLoan(reader: Neighbour) {
  const { tools } = await reader.query(ShelfDocument);
  return tools?.nodes[0]?.loans?.nodes[0];
}
