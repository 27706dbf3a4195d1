/** Changes through the mutations that every type has, and through those of the social graph. */
import { drawValue, withLongText } from '../draw/draw-changes.ts';
import { QueryDraws } from '../draw/draw-queries.ts';
import type { Draws } from '../draw/draws.ts';
import { drawnPropertiesOf, type Condition } from '../model/app.ts';
import { withoutForChanges, withoutForRoleChanges } from '../model/features.ts';
import type { Actor } from '../model/graph.ts';
import { idOf, View } from '../model/reads.ts';
import type { Change, Link } from '../model/changes.ts';
import { updateOf } from '../model/upserts.ts';
import { befriend, write } from '../model/writes.ts';
import type { Client, Run } from '../run.ts';
import {
  filterOf,
  genericOperations,
  inputOf,
  mutationRequest,
  selectionText,
  typedOperation,
  withPositions,
} from '../site/documents.ts';
import type { Operation } from '../site/documents.ts';
import { plural, uncapitalized } from '../site/names.ts';
import { NotApplicable, type Steps } from './step.ts';

export const mutationSteps = {
  'a typed mutation': { weight: 14, play: changeSomething },
  'a mutation with only one fault': {
    weight: 4,
    async play(run, draws) {
      const client = run.drawClient(draws);
      const { actor } = client();
      const wanted = draws.pick(['BAD_INPUT', 'NOT_FOUND', 'CONFLICT', 'FORBIDDEN', 'FORBIDDEN', 'REFUSED', 'REFUSED']);
      for (let tries = 0; tries < 100; tries++) {
        const change = run.changes(draws, actor).any(run.graph);
        if ([...new Set(write(run.graph, actor, [change]).faults)].join() !== wanted) continue;
        if (draws.chance(0.5) || change.links.some(({ how }) => how === 'set') || startsAtHidden(run, client, change))
          return sendTyped(run, draws, client, change);
        return sendBatch(run, draws, client, [change], genericOperations);
      }
      throw new NotApplicable();
    },
  },
  'a mutation that one feature of the rules decides': {
    weight: 4,
    async play(run, draws) {
      const client = run.drawClient(draws, 0);
      const { actor } = client();
      const features = { ...withoutForChanges, ...(draws.hasRoles && withoutForRoleChanges) };
      const without = run.graph.under(draws.pick(Object.values(features))(run.app));
      for (let tries = 0; tries < 60; tries++) {
        const change = run.changes(draws, actor).any(run.graph);
        const [isDone, wouldBeDone] = [run.graph, without].map(
          (graph) => write(graph, actor, [change]).faults.length === 0,
        );
        if (isDone !== wouldBeDone) return sendTyped(run, draws, client, change);
      }
      throw new NotApplicable();
    },
  },
  'a generic mutation': {
    weight: 4,
    async play(run, draws) {
      const client = run.drawClient(draws);
      const change = withoutSetting(run.changes(draws, client().actor).one(run.graph));
      if (startsAtHidden(run, client, change)) throw new NotApplicable();
      const [operation, ...others] = genericOperations(run.app, change);
      if (operation === undefined || others.length > 0)
        return sendBatch(run, draws, client, [change], genericOperations);
      await run.mutate(draws, client, write(run.graph, client().actor, [change]), {
        request: mutationRequest(operation),
      });
    },
  },
  'a batch': {
    weight: 5,
    play(run, draws) {
      const client = run.drawClient(draws);
      return sendBatch(run, draws, client, run.changes(draws, client().actor).several(run.graph, draws.between(2, 4)));
    },
  },
  'an upsert': {
    weight: 3,
    async play(run, draws) {
      const client = run.drawClient(draws);
      const upsert = drawUpsert(run, draws, client().actor);
      if (upsert === null) throw new NotApplicable();
      await sendUpsert(run, draws, client, upsert);
    },
  },
  'a bulk mutation': {
    weight: 5,
    async play(run, draws) {
      const client = run.drawClient(draws, 0.6);
      const { name: type } = draws.pick(run.app.types.filter(({ name }) => name !== run.app.person));
      // The database may not have this change yet, which decides whether its entity matches.
      const last = run.changes(draws, 'operator').one(run.graph, { type, act: draws.pick(['create', 'update']) });
      await sendTyped(run, draws, run.operator, last);
      const { actor } = client();
      const [property, value] = Object.entries(last.values).find(([name]) => name === 'size' || name === 'shade') ?? [];
      const where: Condition =
        property !== undefined && value !== undefined && draws.chance(0.5)
          ? { kind: 'value', property, operator: 'eq', value }
          : new QueryDraws(draws, run.graph).condition(type);
      const matches = new View(run.graph, actor).matching(type, where);
      const act = matches.length <= 3 && draws.chance(0.4) ? 'delete' : 'update';
      const { name, ...declared } = draws.pick(
        drawnPropertiesOf(run.app, type).filter((each) => !each.computed && each.name !== 'tag'),
      );
      const values = act === 'delete' ? {} : withLongText({ [name]: drawValue(draws, { name, ...declared }) });
      const changes = matches.map(({ tag }): Change => ({ act, type, tag, values, links: [] }));
      const outcome = write(run.graph, actor, changes);
      // The drawn conditions may have empty parts, which need `all`.
      const input = { where: filterOf(where), all: true, ...(act === 'update' ? { set: values } : {}) };
      const request = mutationRequest({ name: `${act}${plural(type)}`, input }, '{ count }');
      await run.mutate(draws, client, outcome, { request, result: () => ({ count: matches.length }) });
    },
  },
  'a bulk deletion whose variable has no value': {
    weight: 0.3,
    async play(run, draws) {
      const query = 'mutation ($value: Int) { it: deleteTools(input: { where: { size: { eq: $value } } }) { count } }';
      const emptied = mutationRequest({ name: 'deleteTools', input: { where: {} } }, '{ count }');
      for (const request of [{ query }, emptied])
        await run.mutate(draws, run.operator, { after: run.graph, faults: ['BAD_INPUT'] }, { request });
    },
  },
  'a friendship': {
    weight: 2,
    async play(run, draws) {
      const client = run.drawClient(draws);
      const { actor } = client();
      const users = run.graph.all('User');
      const user = (draws.chance(0.9) ? run.graph.personOf(actor) : undefined) ?? draws.among(users);
      const friend =
        user &&
        (draws.among(run.graph.ends(user, 'friendRequests')) ?? draws.among(users.filter((other) => other !== user)));
      if (user === undefined || friend === undefined) throw new NotApplicable();
      const request = mutationRequest({
        name: 'befriend',
        input: { user: idOf(user.tag), friend: idOf(friend.tag) },
      });
      await run.mutate(draws, client, befriend(run.graph, actor, user, friend), { request });
    },
  },
  'a reply': {
    weight: 2,
    async play(run, draws) {
      const client = run.drawClient(draws, 0);
      const [author, status] = [run.graph.personOf(client().actor), draws.among(run.graph.all('Status'))];
      if (author === undefined || status === undefined) throw new NotApplicable();
      const [asker] = run.graph.ends(status, 'author');
      if (run.app.hasAccounts && asker !== undefined && asker !== author && draws.chance(0.5)) {
        const links = [{ how: 'add', field: 'blocked', to: author.tag }] as const;
        await sendTyped(run, draws, run.operator, { act: 'update', type: 'User', tag: asker.tag, values: {}, links });
        run.saw('a blocked person');
      }
      const reply = { field: 'inReplyTo', to: status.tag };
      const own = draws.among(run.graph.ends(author, 'statuses').filter(({ tag }) => tag !== status.tag));
      if (own !== undefined && draws.chance(0.5))
        return sendTyped(run, draws, client, {
          act: 'update',
          type: 'Status',
          tag: own.tag,
          values: {},
          links: [{ how: 'set', ...reply }],
        });
      const tag = draws.newTag();
      const links: Link[] = [
        { how: 'add', field: 'author', to: author.tag },
        { how: 'add', ...reply },
      ];
      const change = { act: 'create', type: 'Status', tag, values: { tag, text: 'a reply' }, links } as const;
      const input = { author: idOf(author.tag), inReplyTo: idOf(status.tag), text: 'a reply', properties: { tag } };
      await run.mutate(
        draws,
        client,
        write(run.graph, client().actor, [change]),
        withPayload(run, draws, { name: 'postStatus', input }, change),
      );
    },
  },
} satisfies Steps;

export function changeSomething(run: Run, draws: Draws): Promise<void> {
  const client = run.drawClient(draws);
  return sendTyped(run, draws, client, run.changes(draws, client().actor).one(run.graph));
}

export async function sendTyped(run: Run, draws: Draws, client: Client, change: Change): Promise<void> {
  const operation = typedOperation(run.app, change);
  const mutation =
    change.act === 'delete' ? { request: mutationRequest(operation) } : withPayload(run, draws, operation, change);
  const { actor, refusal } = client();
  if (refusal === undefined)
    run.noteFeatures(withoutForChanges, (graph) => write(graph, actor, [change]).faults.length === 0);
  await run.mutate(draws, client, write(run.graph, actor, [change]), mutation);
}

export async function sendBatch(
  run: Run,
  draws: Draws,
  client: Client,
  changes: readonly Change[],
  operationsOf: typeof genericOperations = (app, change) => [typedOperation(app, change)],
): Promise<void> {
  const { actor } = client();
  const operations = withPositions(changes.flatMap((change) => operationsOf(run.app, change)));
  // It has no effect for a person.
  const allowIncomplete = actor !== 'operator' && draws.chance(0.8);
  const input = { operations: operations.map(({ name, input: own }) => ({ [name]: own })), allowIncomplete };
  const request = mutationRequest({ name: 'batch', input }, '{ ids }');
  await run.mutate(draws, client, write(run.graph, actor, changes), {
    request,
    created: operations.map(({ creates }) => creates),
  });
}

/** The mutation reads its entity, with the rights of its client. */
function withPayload(run: Run, draws: Draws, operation: Operation, { tag, type }: Change) {
  const selection = new QueryDraws(draws, run.graph).selection(type, draws.pick([0, 0, 1]));
  return {
    request: mutationRequest(operation, `{ entity: ${uncapitalized(type)} ${selectionText(run.app, selection)} }`),
    result: (view: View) => ({ entity: view.select(run.graph.entities.get(tag), selection) }),
  };
}

/** `removeAssociation` takes an association back from its hidden end too, which a change of the model cannot say. */
function startsAtHidden({ graph }: Run, client: Client, { tag, links }: Change): boolean {
  const from = graph.entities.get(tag);
  return from !== undefined && !graph.may(client().actor, 'read', from) && links.some(({ how }) => how === 'remove');
}

function withoutSetting(change: Change): Change {
  const links = change.links.filter(({ to }) => to !== null);
  return { ...change, links: links.map((link) => (link.how === 'set' ? { ...link, how: 'add' } : link)) };
}

/** `given` is what the client sends. `change` is what it turns out to be: a creation, or an update of the entity that has the key. */
export interface Upsert {
  readonly given: Change;
  readonly change: Change;
}

/** Returns whether it has taken effect. */
export async function sendUpsert(run: Run, draws: Draws, client: Client, { change, given }: Upsert): Promise<boolean> {
  const { faults, ...rest } = write(run.graph, client().actor, [change]);
  // The key of a hidden entity is taken.
  const outcome = { ...rest, faults: faults.includes('NOT_FOUND') ? [...faults, 'CONFLICT'] : faults };
  const operation = { name: `upsert${change.type}`, input: inputOf(run.app, given) };
  return (await run.mutate(draws, client, outcome, withPayload(run, draws, operation, change))) !== null;
}

export function drawUpsert(run: Run, draws: Draws, actor: Actor): Upsert | null {
  const types = run.app.types.filter(({ key }) => key === 'code');
  if (types.length === 0) return null;
  const drawn = run.changes(draws, actor).one(run.graph, { act: 'create', type: draws.pick(types).name });
  const present = draws.maybe(0.5, () => draws.among(run.graph.all(drawn.type)));
  const { slot: _, code = 'key0', ...others } = drawn.values;
  const found = present ?? run.graph.find(drawn.type, 'code', code);
  const tag = found?.tag ?? drawn.tag;
  const values = { ...others, tag, code: found?.values['code'] ?? code };
  const given = { ...drawn, tag, values, links: drawn.links.filter(({ to }) => to !== tag) };
  // The input is that of a creation, also if the entity is there.
  if (write(run.graph, 'operator', [{ ...given, tag: drawn.tag }]).faults.includes('BAD_INPUT')) return null;
  return { given, change: found === undefined ? given : updateOf(run.graph, actor, found, given) };
}
