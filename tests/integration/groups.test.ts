// Goal: in the recipe «Groups with roles», each role has its rights, and nobody gives themselves another. Method: the schema of the manual, embedded.
import { afterAll, expect, test } from 'vitest';
import { start } from '#server/embedded/start.ts';
import { createPerson, groupsSchema, type Person } from '#tests/support/graphs/groups.ts';

const graph = await start({ schema: groupsSchema, social: false, memory: true });
afterAll(() => graph.stop());

const [owner, admin, ada] = [
  await createPerson(graph, 'owner'),
  await createPerson(graph, 'admin'),
  await createPerson(graph, 'ada'),
];

/** A group with an admin and one post. */
async function newGroup({ isOpen = false } = {}) {
  const { group, membership: ofOwner } = await owner.found('Chess');
  const ofAdmin = await owner.send(admin.membershipIn(group, 'ADMIN'));
  const post = await admin.send(admin.postIn(group), { updateGroup: { id: group, isOpen } });
  return { group, post, ofOwner, ofAdmin };
}

async function seenBy(person: Person, id: string) {
  const { group } = await person.query<{ group: Record<'posts' | 'memberships', { totalCount: number }> }>(
    `{ group(id: "${id}") { posts { totalCount } memberships { totalCount } } }`,
  );
  return { posts: group.posts.totalCount, memberships: group.memberships.totalCount };
}

const setRole = (id: string, role: string) => ({ updateMembership: { id, role } });
const expectRefusal = (sent: Promise<unknown>, code = 'FORBIDDEN') => expect(sent).rejects.toMatchObject({ code });

test('a person is invited, accepts, is promoted and leaves', async () => {
  const { group, post } = await newGroup();
  expect(await seenBy(ada, group)).toEqual({ posts: 0, memberships: 0 });
  const id = await admin.send(ada.membershipIn(group, 'INVITED'));
  expect(await seenBy(ada, group)).toEqual({ posts: 0, memberships: 1 });
  await expectRefusal(ada.send(ada.postIn(group)));
  await ada.send(setRole(id, 'MEMBER'));
  const own = await ada.send(ada.postIn(group));
  expect(await seenBy(ada, group)).toEqual({ posts: 2, memberships: 3 });
  await expectRefusal(ada.send({ deleteGroupPost: { id: post } }));
  await admin.send(setRole(id, 'ADMIN'));
  await ada.send({ deleteGroupPost: { id: post } });
  await ada.send({ deleteMembership: { id } });
  expect(await seenBy(ada, group)).toEqual({ posts: 0, memberships: 0 });
  await ada.send({ deleteGroupPost: { id: own } });
});

test('an applicant gets in only if an admin approves', async () => {
  const { group } = await newGroup();
  const id = await ada.send(ada.membershipIn(group, 'APPLIED'));
  for (const role of ['INVITED', 'MEMBER', 'ADMIN']) await expectRefusal(ada.send(setRole(id, role)));
  await expectRefusal(ada.send(setRole(id, 'INVITED'), setRole(id, 'MEMBER')));
  await ada.send({ deleteMembership: { id } });
  await expectRefusal(ada.send(ada.membershipIn(group, 'APPLIED'), setRole('#0', 'MEMBER')));
  const again = await ada.send(ada.membershipIn(group, 'APPLIED'));
  expect(await seenBy(ada, group)).toEqual({ posts: 0, memberships: 1 });
  await admin.send(setRole(again, 'MEMBER'));
  expect(await seenBy(ada, group)).toEqual({ posts: 1, memberships: 3 });
});

test('an admin promotes another and steps down in one batch', async () => {
  const { group, ofAdmin } = await newGroup({ isOpen: true });
  const id = await ada.send(ada.membershipIn(group, 'MEMBER'));
  await admin.send(setRole(ofAdmin, 'MEMBER'), setRole(id, 'ADMIN'));
  await expectRefusal(admin.send(setRole(ofAdmin, 'ADMIN')));
  await ada.send(setRole(ofAdmin, 'BANNED'));
});

test('a person joins an open group and posts in one batch, and cannot get around a ban', async () => {
  const { group } = await newGroup({ isOpen: true });
  const id = await ada.send(ada.membershipIn(group, 'MEMBER'), ada.postIn(group));
  await admin.send(setRole(id, 'BANNED'));
  expect(await seenBy(ada, group)).toEqual({ posts: 0, memberships: 1 });
  await expectRefusal(ada.send(ada.postIn(group)));
  await expectRefusal(ada.send(setRole(id, 'MEMBER')));
  await expectRefusal(ada.send({ deleteMembership: { id } }));
  await expectRefusal(ada.send({ updatePerson: { id: ada.id, memberships: { disconnect: [id] } } }));
  await expectRefusal(ada.send(ada.membershipIn(group, 'MEMBER')), 'CONFLICT');
});

test('a stranger does not get into a closed group', async () => {
  const { group } = await newGroup();
  for (const role of ['INVITED', 'MEMBER', 'ADMIN']) await expectRefusal(ada.send(ada.membershipIn(group, role)));
  await expectRefusal(ada.send({ updateGroup: { id: group, isOpen: true } }, ada.membershipIn(group, 'MEMBER')));
  const own = await ada.found('Go');
  await expectRefusal(ada.send({ updateMembership: { id: own.membership, group, role: 'MEMBER' } }));
  await expectRefusal(ada.send(ada.postIn(own.group), { updateGroupPost: { id: '#0', group } }));
  await expectRefusal(ada.send({ updateGroupPost: { id: await ada.send(ada.postIn(own.group)), group } }));
  expect(await graph.as(null).query('{ groups { totalCount } }')).toEqual({ groups: { totalCount: 0 } });
});

test('a member does not become an admin', async () => {
  const { group, ofAdmin } = await newGroup({ isOpen: true });
  await expectRefusal(ada.send(ada.membershipIn(group, 'ADMIN')));
  await expectRefusal(ada.send(ada.membershipIn(group, 'MEMBER'), setRole('#0', 'ADMIN')));
  const id = await ada.send(ada.membershipIn(group, 'MEMBER'));
  await expectRefusal(ada.send(setRole(id, 'ADMIN')));
  await expectRefusal(ada.send({ deleteMembership: { id } }, ada.membershipIn(group, 'ADMIN')));
  await expectRefusal(ada.send({ deleteMembership: { id } }, { updateMembership: { id: ofAdmin, person: ada.id } }));
  await expectRefusal(ada.send(setRole(ofAdmin, 'BANNED')));
});

test('an admin neither takes the group from its owner, nor writes in the name of others', async () => {
  const { group, post, ofOwner } = await newGroup();
  await expectRefusal(admin.send({ updateGroup: { id: group, owner: admin.id } }));
  await expectRefusal(admin.send({ deleteGroup: { id: group } }));
  await expectRefusal(admin.send({ createGroup: { name: 'Go', owner: ada.id } }, admin.membershipIn('#0', 'ADMIN')));
  await expectRefusal(admin.send(owner.postIn(group)));
  await expectRefusal(admin.send({ updateGroupPost: { id: post, author: owner.id } }));
  await admin.send(setRole(ofOwner, 'BANNED'));
  await owner.send(setRole(ofOwner, 'ADMIN'));
  await owner.send({ deleteGroup: { id: group } });
});
