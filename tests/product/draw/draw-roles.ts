/** Groups with roles. A tool is the group, a loan is the membership of its owner, and the shade of the loan is the role. */
import {
  fieldsOf,
  ruleOf,
  type App,
  type Condition,
  type EntityType,
  type Rule,
  type Statement,
} from '../model/app.ts';
import type { Change } from '../model/changes.ts';
import { withFields } from '../model/features.ts';
import type { Actor, Graph } from '../model/graph.ts';
import { stepConditions } from '../model/path-steps.ts';
import { isUnfounded, write } from '../model/writes.ts';
import { ChangeDraws } from './draw-changes.ts';
import type { Draws } from './draws.ts';

const ends = ['loanParent', 'loanOwner'];

/** Each loan needs its tool and its owner. In half of the apps, these two are unique together. */
export function withMemberships(draws: Draws, app: App): App {
  const combination = draws.maybe(0.5, () => ({ properties: [], fields: draws.shuffled(ends) }));
  return {
    ...withFields(({ name }) => (ends.includes(name) ? { isRequired: true, onDelete: 'CASCADE' } : {}))(app),
    hasMemberships: true,
    types: app.types.map((type) => (type.name === 'Loan' ? { ...type, combination } : type)),
  };
}

/** Gives the rights to a group, or to what belongs to one, to its members. */
export function withRoles(draws: Draws, app: App, type: string, rules: EntityType['rules']): EntityType['rules'] {
  const toGroup = fieldsOf(app, type).find(({ name, to }) => name.endsWith('Parent') && to === 'Tool')?.name;
  if (!app.hasMemberships || (type !== 'Tool' && toGroup === undefined)) return rules;
  const owner = `${type.toLowerCase()}Owner`;
  const members = (): Statement => {
    const [text, role] = draws.pick(Object.entries(stepConditions));
    // A random path of this length rarely leads to anybody. This one returns to the group.
    const detour = text === 'shade: LOW' ? 'loanParentOf.loanParent.'.repeat(2) : '';
    if (draws.chance(0.6))
      return { paths: [`${toGroup ? `${toGroup}.` : ''}${detour}loanParentOf(${text}).loanOwner`] };
    const isMine: Condition = { kind: 'leadsTo', field: 'loanOwner', to: { kind: 'isMe', value: true } };
    const to: Condition = { kind: 'some', field: 'loanParentOf', to: { kind: 'and', of: [role, isMine] } };
    return { paths: [draws.pick(['everybody', owner])], where: toGroup ? { kind: 'leadsTo', field: toGroup, to } : to };
  };
  const drawn = (): Rule => [
    members(),
    ...draws.some(0.6, [{ paths: [owner], where: draws.maybe(0.7, () => draws.pick(Object.values(stepConditions))) }]),
    ...draws.some(0.2, [{ ...members(), isDenial: true }]),
  ];
  return {
    ...rules,
    read: draws.maybe(0.7, () => draws.pick([drawn(), [{ paths: ['signedIn'] }]])) ?? rules.read,
    write: draws.maybe(0.8, drawn) ?? rules.write,
  };
}

/** Lets some grants to update a loan or a tool ask for something else afterwards, such as another role. */
export function withConditionsAfter(draws: Draws, app: App): App {
  const anything: Condition = { kind: 'and', of: [] };
  const withAfter = ({ name, rules }: EntityType): EntityType['rules'] => {
    const roles = Object.values(stepConditions);
    const isMine: Condition = {
      kind: 'leadsTo',
      field: `${name.toLowerCase()}Owner`,
      to: { kind: 'isMe', value: true },
    };
    const ofGroup: Condition = { kind: 'some', field: 'loanParentOf', to: draws.pick(roles) };
    const ofParent: Condition = { kind: 'leadsTo', field: 'loanParent', to: ofGroup };
    const choices = [anything, ...roles, isMine, name === 'Loan' ? ofParent : ofGroup];
    const update = ruleOf(app, name, 'update').map((each) =>
      each.isDenial || each.paths.length === 0 ? each : { ...each, after: draws.maybe(0.7, () => draws.pick(choices)) },
    );
    return { read: rules.read, create: ruleOf(app, name, 'create'), update, delete: ruleOf(app, name, 'delete') };
  };
  const isDrawn = ({ name }: EntityType): boolean => ['Loan', 'Tool'].includes(name) && draws.chance(0.7);
  return { ...app, types: app.types.map((type) => (isDrawn(type) ? { ...type, rules: withAfter(type) } : type)) };
}

/** Changes for one commit that the rules allow in the graph after it. It prefers those that only this commit would allow. */
export function drawVouching(draws: Draws, graph: Graph, actor: Actor): readonly Change[] {
  const changeDraws = new ChangeDraws(draws, actor, []);
  const length = draws.between(1, 3);
  const changes: Change[] = [];
  let after = graph;
  for (let tries = 0; tries < 60 && changes.length < length; tries++) {
    const { name } = draws.pick(graph.app.types);
    const change = changeDraws.any(after, { type: draws.pick([name, 'Loan']), act: draws.pick(['create', 'update']) });
    const outcome = write(graph, actor, [...changes, change]);
    const isWanted = outcome.faults.length === 0 ? draws.chance(0.3) : isUnfounded(outcome);
    if (!isWanted) continue;
    changes.push(change);
    after = outcome.after;
  }
  return changes;
}
