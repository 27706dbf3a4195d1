/**
 * Refuses privilege escalations: people get a right by changing something that a rule depends on.
 *
 * Take `@access(write: ["owner"], update: ["admins"])` at a club. The smallest graph in which the client may delete it
 * has one fact: the client is its `owner`. The change that brings this about replaces another owner, which needs
 * `update`. The search adds what each grant of that asks for. With `owner`, the client could delete the club before.
 * With `admins`, they could not, so that is an escalation. `ordinary.ts` then decides whether it is a finding, and `../advice`
 * what to advise. All of this goes by the structure of the schema, and never by the words in its names.
 */
import { Kind, valueFromASTUntyped } from 'graphql';
import type { ASTNode, ConstDirectiveNode, DocumentNode } from 'graphql';
import { Adviser } from '../advice/adviser.ts';
import { isBuiltIn } from '#server/declarations/later-files.ts';
import { inWords } from '#server/declarations/in-words.ts';
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { SchemaError, SchemaErrors } from '#server/declarations/schema-errors.ts';
import { directiveOf, directiveText, directiveValue, isEntityType } from '#server/declarations/type-nodes.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { findingsOf } from './all-findings.ts';
import type { Finding } from './finding.ts';
import { Search } from './search.ts';
import { breaksCombination } from './symbolic-graph.ts';

/** One privilege that an `@intended` states. */
interface Intention extends Pick<Finding, 'place' | 'who' | 'privilege'> {
  readonly directive: ConstDirectiveNode;
}

/** Returns the schema with all its warnings. Throws SchemaError if it has harmful findings that no `@intended` accepts. */
export function refuseEscalations<Schema extends SchemaDeclarations>(schema: Schema): Schema {
  const checked = withEscalations(schema);
  const [first, ...others] = checked.refusals;
  if (first !== undefined) throw new SchemaError(null, first, others);
  return checked;
}

/**
 * The schema with the findings of the search. `refusals` has the harmful ones, and `warnings` gets the others. `escalations` has both, by their
 * messages without file and line. `unaccepted` also has those that would be reported next.
 */
export function withEscalations<Schema extends SchemaDeclarations>(schema: Schema) {
  const { typeDefs, declarations, ownDefinitions, readEdited } = schema;
  const [notes, refusals, escalations] = [new SchemaErrors(), new SchemaErrors(), new Map<string, Finding>()];
  if (ownDefinitions.length === 0) return { ...schema, escalations, refusals: [], unaccepted: [] };
  const search = new Search(declarations);
  const findings = findingsOf(search);
  const { isCut } = search;
  const intentions = intentionsIn(typeDefs);
  const keyOf = ({ place, who, privilege }: Intention | Finding): string => `${place} ${who} ${privilege}`;
  const [found, intended] = [new Set(findings.map(keyOf)), new Set(intentions.map(keyOf))];
  const places = placesOfApp(typeDefs);
  // Where a way needs two entries that @unique forbids, one entry usually does as well. Such a way is the worse example.
  const rank = ({ way }: Finding): number => Number(way !== undefined && breaksCombination(way, 'before'));
  const isAccepted = (finding: Finding): boolean =>
    intended.has(keyOf(finding)) || (finding.isEndedByDetach === true && statesDetach(typeDefs, finding.place));
  const open = findings.filter((finding) => !isAccepted(finding)).toSorted((a, b) => rank(a) - rank(b));
  const adviser = new Adviser({ search, findings, open, readEdited });
  // A finding with a hint needs a fix of its own.
  const groups = Map.groupBy(open, ({ place, hint }) => `${place} ${hint}`);
  // One fix often ends all escalations at a place. So only the first is reported, with all privileges of its action.
  for (const [first, ...others] of groups.values()) {
    const at = first && (places.get(first.place) ?? first.location);
    if (!first || !at) continue;
    const same = others.filter(({ who, action }) => who === first.who && action === first.action);
    const privileges = [...new Set([first, ...same].map(({ privilege }) => privilege))];
    const advice = `${adviser.adviceOn(first, others)}, or state ${intentionOf(first, privileges, places.has(first.place))}`;
    const message = `${first.action}, and so ${inWords(privileges)}: ${advice}`;
    (first.isHarmless ? notes : refusals).warn(at, message);
    escalations.set(message, first);
  }
  if (isCut)
    notes.warn(
      'schema',
      `the search for ways to a right ended after ${search.stepsMax} steps, so findings may be missing`,
    );
  const idle = isCut ? [] : intentions.filter((each) => !found.has(keyOf(each)));
  for (const { directive, place, who, privilege } of idle)
    notes.warn(directive, `@intended has no effect, since no finding of ${place} says that "${who}" may ${privilege}`);
  const warnings = [...schema.warnings, ...notes.warnings];
  return { ...schema, escalations, refusals: refusals.warnings, unaccepted: open, warnings };
}

function statesDetach({ definitions }: DocumentNode, place: string): boolean {
  const [type = '', field = ''] = place.split('.');
  const node = new KnownDefinitions(definitions).field(type, field);
  return directiveValue(directiveOf(node ?? {}, 'association'), 'onDelete') !== undefined;
}

function intentionOf({ place, who }: Finding, privileges: readonly string[], isOfApp: boolean): string {
  const [type, field] = place.split('.');
  const stated = `who: ${JSON.stringify(who)}, may: [${privileges.map((privilege) => `"${privilege}"`).join(', ')}]`;
  return isOfApp
    ? `@intended(${stated}) at ${place}`
    : `@intended(${field ? `field: "${field}", ` : ''}${stated}) at ${type}`;
}

/** The entity types and fields that the app declares, by names such as `Club.owner`. */
function placesOfApp({ definitions }: DocumentNode): ReadonlyMap<string, ASTNode> {
  const places = definitions
    .filter(isEntityType)
    .flatMap(({ name, fields = [] }) => [
      [name.value, name] as const,
      ...fields.map((field) => [`${name.value}.${field.name.value}`, field.name] as const),
    ]);
  return new Map(places.filter(([, name]) => !isBuiltIn(name)));
}

function intentionsIn({ definitions }: DocumentNode): readonly Intention[] {
  return definitions
    .filter((definition) => definition.kind === Kind.OBJECT_TYPE_DEFINITION)
    .flatMap((object) =>
      [object, ...(object.fields ?? [])].flatMap((node) =>
        (node.directives ?? []).flatMap((directive) => {
          const may = directive.name.value === 'intended' && directiveValue(directive, 'may');
          if (!may) return [];
          const field = node === object ? directiveText(directive, 'field') : node.name.value;
          const [place, who] = [
            [object.name.value, field ?? []].flat().join('.'),
            directiveText(directive, 'who') ?? '',
          ];
          return [valueFromASTUntyped(may)]
            .flat()
            .map((privilege) => ({ directive, place, who, privilege: String(privilege) }));
        }),
      ),
    );
}
