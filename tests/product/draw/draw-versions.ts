/** The ways in which an author changes a schema, carefully or not. The grammar may refuse the result. */
import { abstractOf, fieldOf, namedRightsOf, shades, typeOf } from '../model/app.ts';
import type { App, Condition, Field, Property, Rule, Statement } from '../model/app.ts';
import { withConditions, withFields, withoutStatements, withRules } from '../model/features.ts';
import { Graph } from '../model/graph.ts';
import { stepConditions } from '../model/path-steps.ts';
import type { Version } from '../model/versions.ts';
import { withLongForms } from '../site/long-forms.ts';
import { schemaOfVersion } from '../site/version-files.ts';
import { possibleSingles, schemaChanges, withoutSecrets, withoutType, withSingle, withType } from './draw-app.ts';
import { withoutInvalidGrants } from './draw-inherited.ts';
import { QueryDraws } from './draw-queries.ts';
import { drawRule, pathsFrom } from './draw-rules.ts';
import type { Draws } from './draws.ts';

/** `earlier`: the versions that have run, the first one first. */
type Edit = (draws: Draws, version: Version, earlier: readonly Version[]) => Version;

/** A place where a rule can stand. */
interface Place {
  readonly type: string;
  readonly right: string;
  /** For an association, the type at its other end. */
  readonly target?: string;
  readonly rule: Rule;
  readonly with: (rule: Rule) => App;
}

const isGrant = ({ isDenial }: Statement): boolean => !isDenial;
const hasGrant = ({ rule = [] }: Place): boolean => rule.some(isGrant);
const hasDenial = ({ rule = [] }: Place): boolean => !rule.every(isGrant);
const isStated = ({ rule }: Place): boolean => rule !== undefined;
/** A denial may use a named right, and then takes more if that gives more. */
const isNoNamedRight = ({ right }: Place): boolean => right !== 'may';

/** They leave every right as it is. */
const harmlessEdits = {
  'statements change places': ofApp((draws) =>
    withRules((rule) => rule && draws.shuffled(rule).map((each) => ({ ...each, paths: draws.shuffled(each.paths) }))),
  ),
  'conditions change places': ofApp((draws) =>
    withConditions((part) =>
      part.kind === 'and' || part.kind === 'or' ? { ...part, of: draws.shuffled(part.of) } : part,
    ),
  ),
  'joined paths change places': ofApp(() => withRules((rule) => rule?.map(withPartsSwapped))),
  'conditions are reworded': ofApp((draws) => withConditions((part) => (draws.chance(0.3) ? reworded(part) : part))),
  'rules get their long forms': ofApp(() => withLongForms),
  'a renaming with @was': (draws, version) => {
    const name = draws.pick(namesOf(draws, version.app));
    if (version.renamings[name] === 'without @was') return version;
    return renaming(version, name, version.renamings[name] ? undefined : 'with @was');
  },
} satisfies Record<string, Edit>;

/** They say in so many words that somebody gains a right. */
const plainEdits = {
  'a grant is added': ofRule(
    (place) => hasGrant(place) && isNoNamedRight(place),
    (draws, app, place) => [...(place.rule ?? []), drawStatement(draws, app, place)],
  ),
} satisfies Record<string, Edit>;

/** They can also change the schema of a whole run, with its own renamings. */
export const carelessEdits = {
  'a renaming without @was': (draws, version) =>
    renaming(version, draws.pick(namesOf(draws, version.app)), 'without @was'),
  'a default changes': ofProperty(['size', 'secret', 'shade'], (draws, { kind }) => ({
    default: draws.maybe(0.8, () => (kind === 'Shade' ? draws.pick(shades) : draws.below(10))),
  })),
  'a list becomes single': ofApp((draws) => (app) => {
    const [list] = draws.shuffled(possibleSingles(app));
    return list ? { ...withSingle(app, list.name), abandoned: app.abandoned ?? [] } : app;
  }),
  'a rule goes missing': ofRule(isStated, () => undefined),
  'a statement is replaced': ofStatement(
    () => true,
    (draws, app, { isDenial = false }, place) => [{ ...drawStatement(draws, app, place), isDenial }],
  ),
} satisfies Record<string, Edit>;

const otherEdits = {
  'a grant loses its conditions': ofStatement(
    (each, place) => isGrant(each) && isNoNamedRight(place) && (each.where ?? each.caller ?? each.and) !== undefined,
    (_draws, _app, each) => [{ ...each, where: undefined, caller: undefined, and: undefined }],
  ),
  'a denial is removed': ofStatement(
    (each) => !isGrant(each),
    () => [],
  ),
  'a denial is narrowed': ofStatement(
    (each) => !isGrant(each),
    (draws, app, each, place) => [narrowed(draws, app, each, place)],
  ),
  'a rule is added': ofRule(
    (place) => !hasGrant(place),
    (draws, app, place) => [...(place.rule ?? []), drawStatement(draws, app, place)],
  ),
  'a denial is added': ofRule(isNoNamedRight, (draws, app, place) => [
    ...(place.rule ?? []),
    { ...drawStatement(draws, app, place), isDenial: true },
  ]),
  'a grant is removed': ofStatement(isGrant, () => []),
  'a grant is narrowed': ofStatement(isGrant, (draws, app, each, place) => [narrowed(draws, app, each, place)]),
  'a condition is replaced': ofStatement(
    ({ where }) => where !== undefined,
    (draws, app, each, { type }) => [{ ...each, where: drawCondition(draws, app, type) }],
  ),
  'a condition on the caller is replaced': ofStatement(
    ({ caller }) => caller !== undefined,
    (draws, app, each) => [{ ...each, caller: conditionsOf(draws, app).condition(app.person) }],
  ),
  'a condition for afterwards changes': ofStatement(
    (each, { right, type }) => isGrant(each) && right === 'update' && /Tool|Loan|Note/.test(type),
    (draws, _app, each) => [
      {
        ...each,
        after: draws.maybe(0.8, () => draws.pick([{ kind: 'and', of: [] }, ...Object.values(stepConditions)])),
      },
    ],
  ),
  'a denial becomes a grant': ofRule(hasDenial, (_draws, _app, { rule }) =>
    rule?.map((each) => ({ ...each, isDenial: false })),
  ),
  'a type gets new rules': ofApp((draws) => (app) => schemaChanges['a new rule'](draws, app)),
  'a property becomes required': ofProperty(['size', 'shade'], (_, { isRequired }) => ({ isRequired: !isRequired })),
  'a property gets another kind': ofApp(
    (draws) => (app) => withSecretsOf(app, draws.pick(['Int', 'Float', 'String', 'Shade'])),
  ),
  'two fields that are alike get new names': (draws, version) => {
    const lists = version.app.fields.filter(({ name }) => /^(tool|loan)(Fans|Pals)$/.test(name));
    const names = lists.map(({ name, association, spelling }) => (spelling ? name : association));
    const alike = draws.pick([['size', 'secret'], names]);
    return alike.reduce((changed, name) => renaming(changed, name, 'without @was'), version);
  },
  'a property leaves, and another one gets a new name': (_, version) =>
    renaming({ ...version, app: { ...withoutSecrets(version.app), abandoned: [] } }, 'size', 'without @was'),
  'a forgotten @was is added': (_, version) => {
    const name = Object.keys(version.renamings).find((each) => version.renamings[each] === 'without @was');
    return name === undefined ? version : renaming(version, name, 'with @was');
  },
  'a single association becomes a list': ofField(
    ({ isSingle }) => isSingle === true,
    (_, app, { name }) =>
      withConditions((part) => asList(name, part))(
        withField(app, name, { isSingle: false, isRequired: false, onDelete: undefined }),
      ),
  ),
  'onDelete changes': ofField(
    ({ isSingle }) => isSingle === true,
    (draws, app, { name }) =>
      withField(app, name, { onDelete: draws.pick(['CASCADE', 'RESTRICT', 'DETACH'] as const) }),
  ),
  'a list along paths is added': ofApp((draws) => (app) => schemaChanges['a new list along paths'](draws, app)),
  'a computed property is added': ofApp((draws) => (app) => schemaChanges['a new computed property'](draws, app)),
  'a property leaves': ofApp(() => (app) => ({ ...withoutSecrets(app), abandoned: app.abandoned ?? [] })),
  'an association leaves': ofField(
    ({ name }) => !name.endsWith('Owner'),
    (_, app, field) => withoutField(app, field),
  ),
  'a type leaves': ofApp(() => (app) => withoutType(app, 'Note')),
  'an earlier version returns': (draws, _, earlier) => draws.pick(earlier),
  'what has left returns without its rules': (_, version, [first = version]) => ({
    ...version,
    app: withReturned(version.app, first.app),
  }),
} satisfies Record<string, Edit>;

export const edits = { ...harmlessEdits, ...plainEdits, ...carelessEdits, ...otherEdits };

/** What a change is meant to be. `plain`: it only adds grants. */
export type Intent = 'harmless' | 'plain' | 'any';

/** One edit, or several at once. */
export function drawEdits(draws: Draws, running: Version, earlier: readonly Version[]) {
  const intent = draws.pick<Intent>(['harmless', 'plain', 'any', 'any', 'any', 'any']);
  const among = Object.entries<Edit>({ harmless: harmlessEdits, plain: plainEdits, any: edits }[intent]);
  // There are many names, and rules depend on few of them.
  const weighted = among.flatMap((each) => (each[0] === 'a renaming without @was' ? [each, each, each, each] : [each]));
  const names: string[] = [];
  let version = running;
  for (let left = draws.pick([1, 1, 1, 2, 3]), tries = 0; left > 0 && tries < 20; tries++) {
    const [name, edit] = draws.pick(weighted);
    const edited = edit(draws, version, earlier);
    if (schemaOfVersion(edited) === schemaOfVersion(version)) continue;
    names.push(name);
    version = edited;
    left--;
  }
  return { names, intent, version };
}

function ofApp(change: (draws: Draws) => (app: App) => App): Edit {
  return (draws, version) => ({ ...version, app: change(draws)(version.app) });
}

function ofRule(fits: (place: Place) => boolean, change: (draws: Draws, app: App, place: Place) => Rule): Edit {
  return ofApp((draws) => (app) => {
    // Most places are fields, and most rights follow from those of types.
    const all = draws.shuffled(
      draws.chance(0.4) ? placesOfTypes(app) : [...placesOfTypes(app), ...placesOfFields(app)],
    );
    const place = all.find(fits);
    const rule = place && change(draws, app, place);
    const changed = place?.with(rule?.length === 0 ? undefined : rule) ?? app;
    return withoutInvalidGrants(changed) === changed ? changed : app;
  });
}

function ofStatement(
  fits: (statement: Statement, place: Place) => boolean,
  change: (draws: Draws, app: App, statement: Statement, place: Place) => readonly Statement[],
): Edit {
  const fitting = (place: Place): Statement[] => place.rule?.filter((each) => fits(each, place)) ?? [];
  return ofRule(
    (place) => fitting(place).length > 0,
    (draws, app, place) => {
      const chosen = draws.pick(fitting(place));
      return place.rule?.flatMap((each) => (each === chosen ? change(draws, app, each, place) : each));
    },
  );
}

function ofProperty(names: readonly string[], change: (draws: Draws, property: Property) => Partial<Property>): Edit {
  return ofApp((draws) => (app) => {
    const [type, name] = [draws.pick(app.types).name, draws.pick(names)];
    return withType(app, type, ({ properties }) => ({
      properties: properties.map((each) =>
        each.name === name && !each.inherited ? { ...each, ...change(draws, each) } : each,
      ),
    }));
  });
}

function ofField(fits: (field: Field) => boolean, change: (draws: Draws, app: App, field: Field) => App): Edit {
  return ofApp((draws) => (app) => {
    const field = draws.shuffled(app.fields).find((each) => !each.isBuiltIn && !each.name.endsWith('Of') && fits(each));
    return field ? change(draws, app, field) : app;
  });
}

function withField(app: App, name: string, change: Partial<Field>): App {
  return withFields((field) => (field.name === name ? change : {}))(app);
}

function placesOfTypes(app: App): Place[] {
  return app.types.flatMap(({ name: type, isBuiltIn, rules, named }) => [
    ...(isBuiltIn && app.hasAccounts ? [] : (['read', 'write', 'create', 'update', 'delete'] as const)).map(
      (right) => ({
        type,
        right,
        rule: rules[right],
        with: (rule: Rule) => withType(app, type, () => ({ rules: { ...rules, [right]: rule } })),
      }),
    ),
    ...namedRightsOf(app, type).map((right) => ({
      type,
      right: 'may',
      rule: named?.[right],
      with: (rule: Rule) => withType(app, type, () => ({ named: { ...named, [right]: rule } })),
    })),
  ]);
}

function placesOfFields(app: App): Place[] {
  const ofProperties = app.types.flatMap(({ name: type, properties }) =>
    properties
      .filter(({ name, inherited }) => !inherited && ['secret', 'size', 'shade', 'due', 'tally'].includes(name))
      .flatMap((property) =>
        (property.computed ? (['read'] as const) : (['read', 'write'] as const)).map((right) => ({
          type,
          right,
          rule: property[right],
          with: (rule: Rule) =>
            withType(app, type, () => ({
              properties: properties.map((each) => (each === property ? { ...each, [right]: rule } : each)),
            })),
        })),
      ),
  );
  // All rules of an association stand at one end.
  const states = ({ read, add, remove }: Field): boolean => (read ?? add ?? remove) !== undefined;
  const ofAssociations = app.fields
    .filter((field) => !field.isBuiltIn && !field.isUndeclared && abstractOf(app, field.type)?.kind !== 'union')
    .filter((field) => states(field) || !states(fieldOf(app, field.inverse)))
    .flatMap((field) =>
      (['read', 'add', 'remove'] as const).map((right) => ({
        type: field.type,
        target: field.to,
        right,
        rule: field[right],
        with: (rule: Rule) => withField(app, field.name, { [right]: rule }),
      })),
    );
  const ofLists = app.throughs
    .filter(({ isBuiltIn }) => !isBuiltIn)
    .map((list) => ({
      type: list.type,
      right: 'read',
      rule: list.read,
      with: (read: Rule) => ({
        ...app,
        throughs: app.throughs.map((each) => (each === list ? { ...each, read } : each)),
      }),
    }));
  const ofCall = { type: app.person, right: 'call', rule: app.call, with: (call: Rule) => ({ ...app, call }) };
  return [...ofProperties, ...ofAssociations, ...ofLists, ofCall];
}

function conditionsOf(draws: Draws, app: App): QueryDraws {
  return new QueryDraws(draws, new Graph(app), { isForRule: true });
}

function drawCondition(draws: Draws, app: App, type: string): Condition | undefined {
  return abstractOf(app, type) ? undefined : conditionsOf(draws, app).ruleCondition(type);
}

function drawStatement(draws: Draws, app: App, { type, target, right }: Place): Statement {
  if (right === 'call') return { paths: ['signedIn'], caller: conditionsOf(draws, app).condition(type) };
  if (draws.chance(0.2)) return { paths: ['everybody'], where: drawCondition(draws, app, type) };
  const ofTarget = target === undefined ? [] : pathsFrom(app, target, 1);
  const paths = [
    ...pathsFrom(app, type, 2),
    ...ofTarget.map((path) => (path === 'self' ? 'target' : `target.${path}`)),
  ];
  const grants = drawRule(draws, app, { type, paths, probability: 1, richness: 1 })?.filter(isGrant);
  return draws.pick(grants ?? []);
}

function narrowed(draws: Draws, app: App, statement: Statement, { type, right }: Place): Statement {
  const both = (old: Condition | undefined, added: Condition | undefined): Condition | undefined =>
    old && added ? { kind: 'and', of: [old, added] } : (old ?? added);
  return right === 'call' || draws.chance(0.3)
    ? { ...statement, caller: both(statement.caller, conditionsOf(draws, app).condition(app.person)) }
    : { ...statement, where: both(statement.where, drawCondition(draws, app, type)) };
}

function withPartsSwapped(statement: Statement): Statement {
  const { paths, inherits, and: [first, ...rest] = [] } = statement;
  if (first === undefined) return statement;
  return { ...statement, paths: first.paths, inherits: first.inherits, and: [...rest, { paths, inherits }] };
}

function reworded(part: Condition): Condition {
  if (part.kind === 'none') return { kind: 'not', of: [{ ...part, kind: 'some' }] };
  if (part.kind === 'every') return { ...part, kind: 'none', to: { kind: 'not', of: [part.to] } };
  return part.kind === 'value' ? { kind: 'not', of: [{ kind: 'not', of: [part] }] } : part;
}

function asList(field: string, part: Condition): Condition {
  if (!('field' in part) || part.field !== field) return part;
  if ('to' in part) return { ...part, kind: 'some' };
  return { kind: 'none', field, to: { kind: 'value', property: 'tag', operator: 'startsWith', value: 't' } };
}

function renaming(version: Version, name: string, how: Version['renamings'][string]): Version {
  return { ...version, renamings: { ...version.renamings, [name]: how } };
}

/** The names of one kind that a schema can change. */
function namesOf(draws: Draws, app: App): readonly string[] {
  const fields = app.fields.filter(({ isBuiltIn, isUndeclared }) => !isBuiltIn && !isUndeclared);
  const stated = fields
    .filter(({ name, spelling }) => !spelling && !name.endsWith('Of'))
    .map((each) => each.association);
  return draws.pick([
    ['size', 'shade', 'due', 'secret'],
    ['size', 'shade', 'secret', ...(app.isSocial ? [] : ['handle'])],
    shades,
    app.types.filter(({ isBuiltIn }) => !isBuiltIn).map(({ name }) => name),
    fields.map(({ name }) => name),
    [...fields.filter(({ spelling }) => spelling === 'short').map(({ name }) => name), ...stated],
  ]);
}

/** The conditions about secrets take the form that their kind needs. */
function withSecretsOf(app: App, kind: Property['kind']): App {
  const converted = (value: string | number) => {
    if (kind === 'Shade') return shades[Number(value) % shades.length] ?? 'LOW';
    return kind === 'String' ? String(value) : Number(value) || 0;
  };
  const types = app.types.map((type) => ({
    ...type,
    properties: type.properties.map((each) => (each.name === 'secret' ? { ...each, kind, default: undefined } : each)),
  }));
  return withConditions((part) => {
    if (part.kind !== 'value' || part.property !== 'secret' || part.value === null) return part;
    return {
      ...part,
      value: converted(part.value),
      operator: kind === 'Int' || kind === 'Float' ? part.operator : 'eq',
    };
  })({ ...app, types });
}

/** Removes an association, and all that names it. */
function withoutField(app: App, { name, inverse }: Field): App {
  const names = new Set([name, inverse]);
  const stays = (part: object | undefined): boolean =>
    JSON.stringify(part ?? '')
      .split(/\W/)
      .every((word) => !names.has(word));
  for (const list of app.throughs) if (!stays([list.paths, list.except])) names.add(list.name);
  const rest = withoutStatements((_, statement) => !stays(statement))(app);
  return withoutInvalidGrants({
    ...rest,
    types: rest.types.map((type) => ({
      ...type,
      properties: type.properties.filter(stays),
      combination: stays(type.combination) ? type.combination : undefined,
    })),
    fields: rest.fields.filter(stays),
    throughs: rest.throughs.filter(stays),
  });
}

function withReturned(app: App, first: App): App {
  const bare = withRules(() => undefined)(first);
  const including = <Item extends { readonly name: string }>(
    present: readonly Item[],
    all: readonly Item[],
  ): Item[] => [...present, ...all.filter(({ name }) => present.every((each) => each.name !== name))];
  const types = including(app.types, bare.types).map((type) => ({
    ...type,
    properties: including(type.properties, typeOf(bare, type.name).properties),
  }));
  return { ...app, types, fields: including(app.fields, bare.fields) };
}
