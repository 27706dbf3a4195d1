// Goal: no field reveals entities that the client may not read; this includes new fields. Method: each field of the schema, found by
// introspection, is queried with hidden entities, and with ids that were never issued. Both answers must be the same, and contain no hidden
// data. For clients that may read the entities, the answers must differ.
import { beforeAll, expect, test } from 'vitest';
import { decodeGlobalId, encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { clubSchema } from '../testing/club-schema.ts';
import { fieldDocuments, type FieldDocument } from '../testing/field-documents.ts';
import { TestGateway, textAt } from '../testing/test-gateway.ts';

const documents = fieldDocuments(clubSchema.schema);
const secret = 'TopSecret';
const gateway = new TestGateway(clubSchema);
/** Entities that only Bob may read. */
const hidden: string[] = [];
/** An entity that everybody may read. */
let present = '';

async function create(text: string, field: string): Promise<string> {
  return textAt(await gateway.data(`mutation { made: ${text} { ${field} { id } } }`), 'made', field, 'id');
}

beforeAll(async () => {
  const [grace, linus] = [await gateway.user('grace'), await gateway.user('linus')];
  await gateway.befriend(grace, linus);
  await gateway.like(linus, await gateway.status(grace, 'hello'));
  present = grace;
  gateway.subject = 'ada';
  await create('createPerson(input: { login: "ada" })', 'person');
  gateway.subject = 'bob';
  const bob = await create('createPerson(input: { login: "bob" })', 'person');
  const club = await create(`createClub(input: { slug: "${secret}", admins: ["${bob}"] })`, 'club');
  const ends = `owner: "${bob}", club: "${club}"`;
  const photo = await create(`createPhoto(input: { url: "${secret}", width: 7, ${ends} })`, 'photo');
  const about = `author: "${bob}", photo: "${photo}"`;
  const comment = await create(`createComment(input: { text: "${secret}", ${about} })`, 'comment');
  hidden.push(club, photo, comment);
});

const missingNumber = 9_007_199_254_000_000 as EntityId;

/** The answer as text. `id` is replaced by a constant, so that answers about different ids can be compared. */
async function ask(subject: string | null, { operation, text }: FieldDocument, id: string): Promise<string> {
  gateway.subject = subject;
  const ids = { one: id, other: id, present };
  const variables = Object.fromEntries(Object.entries(ids).filter(([name]) => text.includes(`$${name}`)));
  const { data, errors = [] } =
    operation === 'subscription' ? await firstResult(text, variables) : await gateway.execute(text, variables);
  const shown = errors.map(({ extensions, message }) => `${String(extensions['code'])}: ${message}`);
  // The order of errors depends on where a time slice ends, so it differs between runs of the same query.
  return JSON.stringify([data, shown.toSorted()])
    .replaceAll(id, 'ID')
    .replaceAll(String(decodeGlobalId(id).id), 'NUMBER');
}

/** The first result of a subscription. Each subscription begins with a past event, so there is no wait. */
async function firstResult(text: string, variables: Readonly<Record<string, string>>) {
  const stream = await gateway.subscribe(text, variables);
  const { value } = await stream.next();
  await stream.return();
  return value ?? {};
}

/**
 * The fields to test. Left out are random answers, the mutation `reportBot`, whose answer depends on earlier reports of this test,
 * subscriptions without an id, which wait for the cluster, and mutations without an id, which are the same for all clients.
 */
const asked = documents.filter(
  ({ operation, text }) =>
    !text.includes('reportBot') && (text.includes('$one') || (operation === 'query' && !text.includes('random'))),
);

test.each([['ada'], ['a new subject'], [null]])(
  'to %s hidden entities are like missing ones',
  async (subject) => {
    const faults: string[] = [];
    for (const document of asked)
      for (const id of subject === 'ada' ? hidden : hidden.slice(1, 2)) {
        const missing = encodeGlobalId(decodeGlobalId(id).type, missingNumber);
        const [answer, expected] = [await ask(subject, document, id), await ask(subject, document, missing)];
        const isShown = answer.includes(secret) || hidden.some((each) => answer.includes(each));
        if (isShown || answer !== expected) faults.push(`${document.text}\n  ${answer}\n  ${expected}`);
      }
    expect(faults.slice(0, 5)).toEqual([]);
  },
  120_000,
);

test('who may read them learns of them', async () => {
  const reads = asked.filter(({ operation, text }) => operation !== 'mutation' && text.includes('$one'));
  let shown = 0;
  for (const document of reads) {
    const answers = await Promise.all(hidden.map((id) => ask('bob', document, id)));
    if (answers.some((answer) => answer.includes('"ID"') || answer.includes(secret))) shown++;
  }
  expect(shown).toBeGreaterThan(15);
});

test('a search finds and counts only what one may read', async () => {
  const found = async (subject: string) => {
    gateway.subject = subject;
    const { searchComments } = await gateway.data(
      'query ($text: String!) { searchComments(text: $text) { totalCount nodes { text } } }',
      { text: secret },
    );
    return searchComments;
  };
  expect(await found('bob')).toEqual({ totalCount: 1, nodes: [{ text: secret }] });
  expect(await found('ada')).toEqual({ totalCount: 0, nodes: [] });
});
