/** Judges what `check` says of a change of the schema by all rights that the model has before and after it. */
import { ok } from 'node:assert/strict';
import type { SchemaFinding } from '#server/checks/changes/schema-finding.ts';
import { refuses } from '#server/graph/schema-change/findings.ts';
import { SchemaError } from '#server/declarations/schema-errors.ts';
import type { Intent } from '../draw/draw-versions.ts';
import { allRights, gainsOf, type Gain, type Rights } from '../model/all-rights.ts';
import { fieldOf, type App, type Field } from '../model/app.ts';
import { withRules } from '../model/features.ts';
import type { Graph } from '../model/graph.ts';
import { graphOf, graphWith, hasUnreadable, isCutOff, leadsToFormerType } from '../model/versions.ts';
import type { Adoption, Version } from '../model/versions.ts';
import { advisedLines, advisedRenamings } from '../site/acceptance.ts';
import { withNewNames } from '../site/names.ts';
import { schemaOfVersion, withoutRenamings } from '../site/version-files.ts';

type Check = (app: App, schema: string) => Promise<readonly SchemaFinding[]>;

export interface Verdict {
  readonly schema: string;
  readonly refusals: readonly SchemaFinding[];
  /** The schema with the advised `@open` and `@abandon`. Undefined: no such line can accept the change. */
  readonly accepted: string | undefined;
  readonly hasGain: boolean;
  readonly advisesWas: boolean;
  readonly isSilent: boolean;
}

/** A version as the model sees it, and how it differs from the one that runs. */
interface Comparison {
  readonly version: Version;
  readonly rights: Rights;
  readonly gains: readonly Gain[];
  readonly losses: readonly Gain[];
}

/** Marks a right to a field that shows nothing of what was stored under its former name. */
const empty = ' (empty)';

/** Judges the changes from the version that runs on a stored graph. */
export class Judge {
  readonly running: Version;
  readonly #stored: Graph;
  readonly #handles: readonly string[];
  readonly #check: Check;
  readonly #rights: Rights;
  /** The last rights to what earlier versions have declared, and this one does not. */
  readonly #left: Rights;

  constructor(stored: Graph, running: Version, check: Check, earlier: Rights = new Map()) {
    this.running = running;
    this.#stored = stored;
    this.#handles = stored.all(stored.app.person).map(({ values }) => String(values['handle']));
    this.#check = check;
    this.#rights = this.#rightsUnder(running);
    this.#left = new Map([...earlier].filter(([right]) => !this.#rights.has(right)));
  }

  /** The judge for the time after this version has started. */
  after(version: Version): Judge {
    return new Judge(this.#stored, version, this.#check, new Map([...this.#left, ...this.#rights]));
  }

  /** Throws if `check` and the model disagree. Undefined: the grammar refuses the schema. */
  async judge(version: Version, intent: Intent): Promise<Verdict | undefined> {
    const schema = schemaOfVersion(version);
    const findings = await this.#check(version.app, schema).catch((error: unknown) => {
      if (!(error instanceof SchemaError)) throw error;
    });
    if (findings === undefined) return undefined;
    const refusals = findings.filter(refuses);
    const said = findings.filter(({ code }) => code.startsWith('RIGHTS_') || code === 'MEANING_LOST');
    const verdict = {
      schema,
      refusals,
      accepted: undefined,
      hasGain: false,
      advisesWas: false,
      isSilent: said.length === 0,
    };
    // The model does not know how a rule decides on a value that cannot be read.
    if (hasUnreadable(graphOf(version, this.#stored))) {
      ok(refusals.length > 0, 'stored entities cannot be read, and the schema starts');
      return verdict;
    }
    const change = this.#compare(version, this.#rightsUnder(version));
    const { gains, losses } = change;
    // Nor does it know what rules find at such entities. So it asks only that a gain is not passed over in silence.
    if (leadsToFormerType(version, this.#stored)) {
      if (said.length === 0)
        expectNone(
          'nothing is said of',
          gains.filter(({ kind }) => kind === 'by its own rule'),
          findings,
        );
      return verdict;
    }
    const advised = advisedRenamings(findings);
    for (const each of advised) expectNone(`@was for ${JSON.stringify(each)} opens`, this.#openedBy(each, change));
    if (intent === 'harmless') expectNone('a harmless change has', [...gains, ...losses, ...said]);
    // A grant to everybody replaces the others, so it cannot be told from one of them that has lost its conditions.
    const ofOthers = refusals.filter(({ message }) => !/granted to everybody\b/.test(message));
    if (intent === 'plain') expectNone('a stated gain is refused by', ofOthers);
    expectNone(
      'nothing is gained or lost for',
      refusals.filter((refusal) => !this.#hasGround(refusal, change)),
      gains,
    );
    if (refusals.length === 0)
      expectNone(
        'a gain that is not stated passes',
        gains.filter((gain) => this.#isUnstated(gain, change)),
        said,
      );
    const accepted = await this.#accept(version.app, schema, findings);
    if (accepted === undefined) return verdict;
    const notable = gains.filter((gain) => this.#mustBeSaid(gain, change));
    const unsaid = notable.filter((gain) => !accepted.findings.some((each) => says(version.app, each, gain)));
    expectNone('a gain is not said', unsaid, accepted.findings);
    return { ...verdict, accepted: accepted.schema, hasGain: notable.length > 0, advisesWas: advised.length > 0 };
  }

  #rightsUnder(version: Version, graph = graphOf(version, this.#stored)): Rights {
    const isEmpty = (right: string): boolean => right.split(/[ .]/).some((name) => isCutOff(version, name));
    return new Map(
      [...allRights(graph, this.#handles)].map(([right, all]) => [isEmpty(right) ? right + empty : right, all]),
    );
  }

  #compare(version: Version, rights: Rights): Comparison {
    return { version, rights, gains: gainsOf(this.#rights, rights), losses: gainsOf(rights, this.#rights) };
  }

  /** One round of advice must be enough. Only older entries under `CASCADE` cannot be given up. */
  async #accept(app: App, refused: string, findings: readonly SchemaFinding[]) {
    const refusals = findings.filter(refuses);
    if (refusals.length === 0) return { schema: refused, findings };
    if (refusals.some(({ message }) => message.includes('while CASCADE would delete'))) return undefined;
    const schema = [refused, ...advisedLines(refusals, 'open|abandon')].join('\n');
    const rest = await this.#check(app, schema);
    expectNone('the advice is followed, and leaves', rest.filter(refuses), refusals);
    return { schema, findings: rest };
  }

  /** The gains that an advised `@was` would add. The field then has the rights that its former name has had. */
  #openedBy(advised: Adoption, { version, gains }: Comparison): readonly Gain[] {
    const { app } = this.#stored;
    const [type = '', name = ''] = [advised.type, advised.name].map(withoutRenamings);
    const former = app.fields.find(({ association }) => association === advised.former)?.name ?? advised.former;
    // The model has only first names, and no rights to the values of an enum.
    if (app.renamed.length > 0 || type === 'Shade' || former !== withoutRenamings(former)) return [];
    const names = new Map([[name, former]]);
    if (app.fields.some((each) => each.name === name))
      names.set(fieldOf(app, name).inverse, fieldOf(app, former).inverse);
    const graph = graphWith({ type, name, former }, version, this.#stored);
    const all = [...allRights(graph, this.#handles)];
    const adopted = all.flatMap(([right, decisions]) => {
      const [beginning, member = ''] = right.split('.');
      const isAdopted = names.has(member) && (names.size > 1 || beginning?.endsWith(` ${type}`) === true);
      return isAdopted ? [[`${beginning}.${names.get(member)}`, decisions] as const] : [];
    });
    const rights = new Map([...this.#rightsUnder(version, graph), ...adopted]);
    return gainsOf(new Map([...this.#left, ...this.#rights]), rights).filter(
      ({ right, kind }) =>
        kind === 'by its own rule' && gains.every((known) => known.right !== right && known.right !== right + empty),
    );
  }

  #hasGround(refusal: SchemaFinding, { version, gains, losses }: Comparison): boolean {
    // The model writes only what is like the stored data.
    const isAboutNew = /^the right to (create|add|update) .* may be wider/.test(refusal.message);
    if (isAboutNew) return statementsOf(version.app) !== statementsOf(this.running.app);
    if (refusal.code === 'RIGHTS_GAINED')
      return gains.some((gain) => says(version.app, refusal, gain)) || dependsOnAfter(version.app, refusal);
    if (refusal.code !== 'MEANING_LOST') return this.#hasGroundInData(refusal, version);
    if ([...gains, ...losses].some(({ kind }) => !kind.endsWith('new'))) return true;
    // Stored data cannot tell what a deletion will miss, or who will create and add.
    const { app } = this.running;
    const ofNew = [...this.#rights].flatMap(([right, { grants, denials }]) =>
      /^(create|add) /.test(right) ? [grants, denials] : [],
    );
    const words = new Set(withoutRenamings(`${refusal.subject} ${refusal.message}`).split(/\W/));
    const isNamed = (name: string): boolean => words.has(name) || words.has(withNewNames(app, name));
    const fields = app.fields.filter(({ name, association, inverse }) => [name, association, inverse].some(isNamed));
    const names = [...fields.map(({ name }) => name), ...['size', 'shade', 'due', 'secret'].filter(isNamed)];
    // A rule that loses the data of a renamed field has a loss, also if it still decides alike.
    const stated = new Set(statementsOf(app).split(/\W/));
    if (names.some((name) => stated.has(name) && isCutOff(version, name) && !isCutOff(this.running, name))) return true;
    const read = new Set(JSON.stringify(ofNew).split(/\W/));
    return names.some((name) => read.has(name)) || fields.some(({ onDelete, isRequired }) => onDelete ?? isRequired);
  }

  /** The grounds of the refusals that need no rule. */
  #hasGroundInData({ code }: SchemaFinding, version: Version): boolean {
    const [before, now] = [graphOf(this.running, this.#stored), graphOf(version, this.#stored)];
    const properties = version.app.types.flatMap(({ name: type, properties: all }) =>
      all.map((each) => ({ ...each, type })),
    );
    const readsOther = ({ type, name }: { readonly type: string; readonly name: string }): boolean =>
      now.all(type).some((entity) => {
        const former = before.entities.get(entity.tag);
        return (
          former !== undefined && former.values[name] === null && before.value(former, name) !== now.value(entity, name)
        );
      });
    const namesOf = ({ app, renamings }: Version): string =>
      JSON.stringify([
        renamings,
        app.fields.map(({ name }) => name),
        app.types.map((type) => type.properties.map(({ name }) => name)),
      ]);
    if (code === 'WAS_MISSING') return namesOf(version) !== namesOf(this.running);
    if (code === 'DEFAULT_CHANGED') return properties.some(readsOther);
    if (code === 'VALUES_UNCHECKED') return properties.some(({ write }) => write !== undefined);
    const hasSeveral = ({ type, name, isSingle }: Field): boolean =>
      isSingle === true && now.all(type).some((entity) => now.storedEnds(entity, name).length > 1);
    return code === 'ENTRIES_HIDDEN' && version.app.fields.some(hasSeveral);
  }

  /** A gain that only follows from another one is said at that one. */
  #mustBeSaid(gain: Gain, { version, rights }: Comparison): boolean {
    if (gain.kind !== 'by its own rule') return this.#isShownAgain(gain, version.app);
    // What other conditions say after an update depends on data that is not stored yet.
    const [before, now] = [this.#rights, rights].map((each) =>
      JSON.stringify(each.get(gain.right.replace('after', 'update'))?.grants.flatMap(({ after }) => after ?? [])),
    );
    return !gain.right.startsWith('after ') || before !== now;
  }

  /** Whether hidden data is readable again, or a new computed property tells of some. A type stands for its fields. */
  #isShownAgain({ right, kind }: Gain, app: App): boolean {
    if (kind !== 'to something new' || this.#rights.has(right)) return false;
    const [verb, type = '', member] = right.split(/[ .]/);
    const field = app.fields.find(({ name }) => name === member);
    const wasDeclared = (name: string): boolean => this.#rights.has(`read ${name}`);
    if (verb === 'reveal') return wasDeclared(type);
    const last = this.#left.get(right);
    if (verb !== 'read' || last === undefined || member === undefined) return verb === 'read' && last !== undefined;
    if (field) return wasDeclared(type) && wasDeclared(field.to);
    const isStored = this.#stored.all(type).some(({ values }) => (values[member] ?? null) !== null);
    return isStored && wasDeclared(type) && [...last.cases.values()].some(({ byOwnRule }) => !byOwnRule);
  }

  /** Whether the stored data shows that a gain does not just come from a wider grant or a narrower denial. */
  #isUnstated(gain: Gain, { version, rights, losses }: Comparison): boolean {
    const { right, example, kind } = gain;
    const [former, now] = [this.#rights.get(right) ?? this.#left.get(right), rights.get(right)];
    if (former === undefined || now === undefined || /^(after|(delete|release|reveal) \w+\.)/.test(right)) return false;
    const isMissing = former.grants.length > 0 && now.grants.length === 0;
    if (this.#isShownAgain(gain, version.app)) return isMissing && former.cases.get(example)?.byOwnRule === false;
    if (kind !== 'by its own rule') return false;
    if (isMissing) return true;
    // The first grant at an association takes the place of the need to update.
    if (former.grants.length === 0 && now.grants.length > 0) return false;
    // Grants that give here and take there are neither wider nor narrower. The same holds for denials.
    const hasOneSide = (['grants', 'denials'] as const).some(
      (side) => JSON.stringify(former[side]) === JSON.stringify(now[side]),
    );
    if (hasOneSide && losses.some((loss) => loss.right === right && loss.kind === kind)) return true;
    return statementsOf(version.app) === statementsOf(this.running.app);
  }
}

function expectNone(what: string, found: readonly object[], context: readonly object[] = []): void {
  const lines = (all: readonly object[]): string => all.map((each) => `\n  ${JSON.stringify(each)}`).join('');
  ok(found.length === 0, `${what}:${lines(found)}\nbeside:${lines(context)}`);
}

/**
 * Whether the right to add or remove has lost its grants, and now follows an update whose grant has `after`. Stored data
 * cannot tell what will hold afterwards, so the product assumes that it does.
 */
function dependsOnAfter(app: App, { subject, message }: SchemaFinding): boolean {
  const [, type] = /^(?:add|remove) (\w+)\./.exec(withoutRenamings(subject)) ?? [];
  const { update = [], write = [] } = app.types.find(({ name }) => withNewNames(app, name) === type)?.rules ?? {};
  return message.includes('its rule is gone') && [...update, ...write].some(({ after }) => after !== undefined);
}

function statementsOf(app: App): string {
  const all: unknown[] = [];
  withRules((rule, right, place) => void all.push([place, right, rule]))(app);
  return JSON.stringify(all);
}

/** Whether a finding is about this right. An association may be named from either end. */
function says(app: App, { code, subject }: SchemaFinding, { right }: Gain): boolean {
  if (code !== 'RIGHTS_GAINED' && code !== 'RIGHTS_WIDENED') return false;
  const [verb = '', place = ''] = right.split(' ');
  const field = app.fields.find(({ name }) => place.endsWith(`.${name}`));
  const ends = field ? [field, fieldOf(app, field.inverse)] : [];
  const places = field ? ends.flatMap(({ name, association }) => [`.+\\.${name}`, `.+\\.${association}`]) : [place];
  const verbs = { after: 'update', release: 'release|delete' }[verb] ?? verb;
  return new RegExp(withNewNames(app, `^(${verbs}) (${places.join('|')})$`)).test(withoutRenamings(subject));
}
