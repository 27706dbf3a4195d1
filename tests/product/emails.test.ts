// Goal: where names are email addresses, only the present mailbox opens an account, however the name has changed.
// Method: two people with accounts and an invited one move between mailboxes by random routes, on a gateway over a node in memory. The readers of the
// mailboxes keep their codes, and try them later.
import { expect, onTestFinished, test, vi } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { startMs } from '#server/gateway/testing/memory-node.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';
import { password, serveWithAccounts } from '#server/modules/accounts/testing/gateway-with-accounts.ts';
import type { GatewayWithAccounts } from '#server/modules/accounts/testing/gateway-with-accounts.ts';
import { Draws } from './draw/draws.ts';

const types = 'type Person @entity @access(read: ["self"], write: ["self"]) { email: String! @unique @subject }';
const boxes = ['a', 'b', 'c', 'd', 'e'];
const seeds = Array.from({ length: Math.max(10, scaled(60)) }, (_, nth) => nth + 1);

interface Person {
  readonly id: string;
  box: string;
  isConfirmed: boolean;
  isInvited?: boolean;
  /** The codes of resets that must work. */
  codes: string[];
}

interface World {
  readonly gateway: GatewayWithAccounts;
  readonly draws: Draws;
  readonly people: Person[];
  /** All codes that were mailed and not tried yet. */
  readonly kept: string[];
  /** The latest link that the invited person was mailed. */
  invitation?: { readonly box: string; readonly code: string; readonly person: Person };
}

test.for(seeds)('seed %i', async (seed) => {
  vi.setSystemTime(startMs);
  onTestFinished(() => void vi.useRealTimers());
  const [gateway, draws] = [
    await serveWithAccounts({ types, social: false, signInByLink: 'existing' }),
    new Draws(seed, 0),
  ];
  const world: World = { gateway, draws, people: [], kept: [] };
  for (const box of boxes.slice(0, 2)) {
    const { id } = await gateway.signUp(box, `email: "${spelled(draws, box)} "`);
    world.people.push({ id, box, isConfirmed: false, codes: [] });
  }
  const invite = `mutation { it: createPerson(input: { email: "${spelled(draws, 'c')}" }) { person { id } } }`;
  const id = textAt(await gateway.data(invite, gateway.operator), 'it', 'person', 'id');
  world.people.push({ id, box: 'c', isConfirmed: false, isInvited: true, codes: [] });
  expect(gateway.deliveries.splice(0)).toHaveLength(2);
  for (let step = 0; step < 40; step++) {
    await draws.pick([move, askForReset, askForReset, tryCode, followInvitation])(world);
    await compare(world);
  }
});

function spelled(draws: Draws, box: string): string {
  const email = `${box}@${draws.pick(['bücher', 'xn--bcher-kva'])}.example`;
  return draws.chance(0.3) ? email.toUpperCase() : email;
}

async function move({ draws, gateway, people }: World): Promise<void> {
  const person = draws.pick(people);
  const box = draws.pick(boxes.filter((each) => each !== person.box));
  const [id, email] = [`id: "${person.id}"`, `email: "${spelled(draws, box)}"`];
  const field = draws.pick([
    `setAccount(name: "${spelled(draws, person.box)}", ${email})`,
    `updatePerson(input: { ${id}, ${email} }) { __typename }`,
    `updateEntity(input: { ${id}, properties: { ${email} } }) { __typename }`,
    `batch(input: { operations: [{ updatePerson: { ${id}, ${email} } }] }) { ids }`,
  ]);
  const isTaken = people.some((other) => other.box === box);
  expect(await gateway.codeOf(`mutation { ${field} }`, gateway.operator), field).toBe(isTaken ? 'CONFLICT' : 'done');
  if (!isTaken) Object.assign(person, { box, isConfirmed: field.startsWith('setAccount'), codes: [] });
  if (person.isConfirmed) person.isInvited = false;
}

/** Asks for the link of the invited person, or tries the one that was mailed. */
async function followInvitation(world: World): Promise<void> {
  const { draws, gateway, invitation, people } = world;
  if (invitation === undefined) {
    const person = people.find(({ isInvited }) => isInvited);
    if (person === undefined) return;
    await gateway.data(`mutation { requestSignInLink(email: "${spelled(draws, person.box)}") }`);
    world.invitation = { person, box: person.box, code: gateway.deliveries.pop()?.secret ?? '' };
    return;
  }
  const { box, code, person } = invitation;
  const works = person.isInvited && person.box === box;
  const { data } = await gateway.ask(`mutation { it: signInWithLink(code: "${code}") { person { id } } }`);
  expect(data).toEqual({ it: works ? { person: { id: person.id } } : null });
  if (works) Object.assign(person, { isConfirmed: true, isInvited: false });
  else delete world.invitation;
}

async function askForReset({ draws, gateway, kept, people }: World): Promise<void> {
  const box = draws.pick(boxes);
  await gateway.data(`mutation { requestPasswordReset(name: "${spelled(draws, box)} ") }`);
  const [sent, person] = [gateway.deliveries.pop(), people.find((each) => each.box === box && !each.isInvited)];
  expect(sent?.input['email']?.[0]?.toLowerCase()).toBe(person && person.codes.length < 3 ? box : undefined);
  if (sent !== undefined) for (const codes of [kept, person?.codes]) codes?.push(sent.secret);
}

async function tryCode({ gateway, kept, people }: World): Promise<void> {
  const code = kept.shift() ?? '';
  const person = people.find(({ codes }) => codes.includes(code));
  const query = `mutation { it: resetPassword(code: "${code}", password: "${password}") { person { id } } }`;
  expect((await gateway.ask(query)).data).toEqual({ it: person ? { person: { id: person.id } } : null });
  if (person) Object.assign(person, { isConfirmed: true, codes: [] });
}

async function compare({ draws, gateway, people }: World): Promise<void> {
  for (const box of boxes) {
    const person = people.find((each) => each.box === box && !each.isInvited);
    const query = `query ($text: String!) {
      byName: accountWithName(name: $text) { email pendingEmail } byEmail: accountWithEmail(email: $text) { person { id } } }`;
    const shown = {
      [person?.isConfirmed ? 'email' : 'pendingEmail']: expect.stringMatching(new RegExp(`^${box}@`, 'i')),
    };
    expect(await gateway.data(query, gateway.operator, { text: spelled(draws, box) })).toEqual({
      byName: person ? { email: null, pendingEmail: null, ...shown } : null,
      byEmail: person?.isConfirmed ? { person: { id: person.id } } : null,
    });
  }
}
