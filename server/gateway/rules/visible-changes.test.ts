// Goal: subscribers receive only changes of entities that they can see, and a removal only if they could see the entity before. Method:
// several people subscribe to one node in memory. Each hidden change is followed by a visible one, so no test has to wait for the absence
// of an event.
import { beforeEach, expect, test, vi } from 'vitest';
import type { Results } from '../result-stream.ts';
import { clubSchema } from '../testing/club-schema.ts';
import { MemoryReadSession } from '../testing/memory-read-session.ts';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

let gateway: TestGateway;
let ada: string;
let bob: string;
let club: string;

async function as(subject: string, text: string): Promise<string> {
  gateway.subject = subject;
  const { made } = await gateway.data(`mutation { made: ${text} }`);
  return textAt({ id: '', ...(Object.values(made as object)[0] as object) }, 'id');
}

const photoBy = (login: string, url: string, more = ''): Promise<string> =>
  as(login, `createPhoto(input: { url: "${url}", owner: "${login === 'ada' ? ada : bob}"${more} }) { photo { id } }`);

/** Ada runs a club, and Bob is in it. */
beforeEach(async () => {
  gateway = new TestGateway(clubSchema);
  ada = await as('ada', 'createPerson(input: { login: "ada" }) { person { id } }');
  bob = await as('bob', 'createPerson(input: { login: "bob" }) { person { id } }');
  club = await as(
    'ada',
    `createClub(input: { slug: "chess", admins: ["${ada}"], members: ["${bob}"] }) { club { id } }`,
  );
});

/** Subscribes to the changes from the next commit on. */
async function follow(subject: string, text: string): Promise<Results> {
  gateway.subject = subject;
  const from = gateway.node.state.appliedIndex + 1;
  return gateway.subscribe(`subscription { ${text.replace('FROM', `fromCommit: "${from}"`)} }`);
}

async function next(stream: Results): Promise<unknown> {
  const { value } = await stream.next();
  expect(value?.errors).toBeUndefined();
  return JSON.parse(JSON.stringify(Object.values(value?.data ?? {})[0]));
}

const photos = 'entitiesChanged(types: ["Photo"], FROM) { entityId kind entity { id } }';

test('a photo is sent to those who see it, from its creation to its removal', async () => {
  const [toAda, toBob] = [await follow('ada', photos), await follow('bob', photos)];
  const own = await photoBy('ada', 'own');
  expect(await next(toAda)).toMatchObject({ entityId: own, kind: 'ADDED', entity: { id: own } });
  const shared = await photoBy('ada', 'shared', `, club: "${club}"`);
  expect(await next(toAda)).toMatchObject({ entityId: shared, kind: 'ADDED' });
  await as('ada', `deletePhoto(input: { id: "${own}" }) { deletedId }`);
  expect(await next(toAda)).toMatchObject({ entityId: own, kind: 'REMOVED', entity: null });
  await as('ada', `deletePhoto(input: { id: "${shared}" }) { deletedId }`);
  const last = await photoBy('bob', 'last');
  // Bob reads his first event only now. The photo has been removed, but he could see it before.
  expect(await next(toBob)).toMatchObject({ entityId: shared, kind: 'REMOVED', entity: null });
  expect(await next(toBob)).toMatchObject({ entityId: last, kind: 'ADDED', entity: { id: last } });
});

test('who joins later does not receive what was removed before', async () => {
  const cyd = await as('cyd', 'createPerson(input: { login: "cyd" }) { person { id } }');
  const shared = await photoBy('ada', 'shared', `, club: "${club}"`);
  const stream = await follow('cyd', photos);
  await as('ada', `deletePhoto(input: { id: "${shared}" }) { deletedId }`);
  await as('ada', `updateClub(input: { id: "${club}", members: { connect: ["${cyd}"] } }) { club { id } }`);
  const later = await photoBy('ada', 'later', `, club: "${club}"`);
  expect(await next(stream)).toMatchObject({ entityId: later, kind: 'ADDED' });
});

test('a removal is sent to who could see the entity then, whatever has changed since', async () => {
  const shared = await photoBy('ada', 'shared', `, club: "${club}"`);
  const [toAda, toBob] = [await follow('ada', photos), await follow('bob', photos)];
  await as('ada', `deletePhoto(input: { id: "${shared}" }) { deletedId }`);
  await as('ada', `updatePerson(input: { id: "${ada}", nick: "A" }) { person { id } }`);
  await as('ada', `deleteClub(input: { id: "${club}" }) { deletedId }`);
  for (const login of ['ada', 'bob']) await photoBy(login, login);
  for (const stream of [toAda, toBob]) expect(await next(stream)).toMatchObject({ entityId: shared, kind: 'REMOVED' });
});

test('the removal of an association is sent although its ends have been deleted since', async () => {
  const shared = await photoBy('ada', 'shared', `, club: "${club}"`);
  const toBob = await follow('bob', `associationsChanged(from: ["${club}"], types: ["shows"], FROM) { to kind }`);
  await as('ada', `updatePhoto(input: { id: "${shared}", club: null }) { photo { id } }`);
  await as('ada', `deletePhoto(input: { id: "${shared}" }) { deletedId }`);
  await photoBy('ada', 'later', `, club: "${club}"`);
  expect(await next(toBob)).toEqual({ to: shared, kind: 'REMOVED' });
});

test('associations are sent to those who see both ends', async () => {
  const list = `associationsChanged(from: ["${club}"], types: ["shows", "members"], FROM) { from type to kind totalCount }`;
  const [toBob, toDan] = [await follow('bob', list), await follow('dan', list)];
  const shared = await photoBy('ada', 'shared', `, club: "${club}"`);
  const dan = await as('dan', 'createPerson(input: { login: "dan" }) { person { id } }');
  await as('ada', `updateClub(input: { id: "${club}", members: { connect: ["${dan}"] } }) { club { id } }`);
  expect([await next(toBob), await next(toBob)]).toMatchObject([
    { from: club, type: 'shows', to: shared, kind: 'ADDED', totalCount: 1 },
    { from: club, type: 'members', to: dan, kind: 'ADDED', totalCount: 2 },
  ]);
  // Dan reads the event only after he has become a member, so he can see the photo of the club.
  expect(await next(toDan)).toMatchObject({ to: shared });
  expect(await next(toDan)).toMatchObject({ to: dan });
  await as('bob', `updateClub(input: { id: "${club}", members: { disconnect: ["${bob}"] } }) { club { id } }`);
  expect(await next(toBob)).toMatchObject({ from: club, to: bob, kind: 'REMOVED', totalCount: 0 });
});

test.each([
  ['a value of the entity', 'where: { isPublic: { eq: true } }', 'HISTORY_GONE'],
  ['a value of the caller', 'caller: { isActive: { eq: true } }', 'HISTORY_GONE'],
  ['no value', null, undefined],
])(
  'if former values are lost and a rule needs %s, the subscription skips no visible change',
  async (_, condition, code) => {
    gateway = new TestGateway(
      schemaWith(`extend schema @strict
      type Person @entity(key: "login") @subject @access(read: ["everybody"], write: ["self"]) {
        login: String!
        isActive: Boolean @index
      }
      type Note @entity @access(read: ["author"], write: ["author"]) ${condition ? `@access(read: ["signedIn"], ${condition})` : ''} {
        isPublic: Boolean @index
        author: Person!
      }`),
    );
    ada = await as('ada', 'createPerson(input: { login: "ada" }) { person { id } }');
    bob = await as('bob', 'createPerson(input: { login: "bob", isActive: true }) { person { id } }');
    const note = await as('ada', `createNote(input: { author: "${ada}", isPublic: true }) { note { id } }`);
    const stream = await follow('bob', 'entitiesChanged(types: ["Note"], FROM) { entityId }');
    using _lost = vi.spyOn(MemoryReadSession.prototype, 'pastValue').mockReturnValue(undefined);
    await as('ada', `deleteNote(input: { id: "${note}" }) { deletedId }`);
    await as('bob', `updatePerson(input: { id: "${bob}", isActive: false }) { person { id } }`);
    const own = await as('bob', `createNote(input: { author: "${bob}" }) { note { id } }`);
    const { value } = await stream.next();
    expect(value).toMatchObject(
      code ? { errors: [{ extensions: { code } }] } : { data: { entitiesChanged: { entityId: own } } },
    );
  },
);
