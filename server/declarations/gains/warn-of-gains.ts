/**
 * Warns of what people can gain by changing something that a rule depends on.
 *
 * Take `@access(write: ["owner"], update: ["admins"])` at a club. The smallest graph in which the client may delete it
 * has one fact: the client is its `owner`. The change that brings this about replaces another owner, which needs
 * `update`. The search adds what each grant of that asks for. With `owner`, the client could delete the club before.
 * With `admins`, they could not, so that is a gain. `ordinary.ts` then decides whether it deserves a warning.
 */
import { Kind, valueFromASTUntyped } from 'graphql';
import type { ASTNode, ConstDirectiveNode, DocumentNode } from 'graphql';
import type { Declarations } from '#server/graph/declarations.ts';
import { isBuiltIn } from '../later-files.ts';
import { inWords } from '../in-words.ts';
import type { SchemaErrors } from '../schema-errors.ts';
import { directiveText, directiveValue, isEntityType } from '../type-nodes.ts';
import type { Finding } from './finding.ts';
import { forgedAuthors, misplacedEntities } from './foreign-writes.ts';
import { hiddenEnds, otherEntries } from './loose-ends.ts';
import { gainedRights, gainedRoles, shedBans } from './own-gains.ts';
import { rightsIn } from './rights.ts';
import { Search } from './search.ts';

/** One gain that an `@intended` states. */
interface Intention extends Pick<Finding, 'place' | 'who' | 'gain'> {
  readonly directive: ConstDirectiveNode;
}

export function warnOfGains(typeDefs: DocumentNode, declarations: Declarations, errors: SchemaErrors): void {
  const search = new Search(declarations);
  const findings = findingsOf(search);
  const intentions = intentionsIn(typeDefs);
  const keyOf = ({ place, who, gain }: Intention | Finding): string => `${place} ${who} ${gain}`;
  const [found, intended] = [new Set(findings.map(keyOf)), new Set(intentions.map(keyOf))];
  const places = placesOfApp(typeDefs);
  const open = findings.filter((finding) => !intended.has(keyOf(finding)));
  // A hidden end, which has no location, is a matter of its own.
  // One mend often ends all gains at a place. So only the first is told, with all else that the same deed gains.
  for (const [first, ...others] of Map.groupBy(open, ({ place, location }) => `${place} ${!location}`).values()) {
    const at = first && (places.get(first.place) ?? first.location);
    if (!first || !at) continue;
    const same = others.filter(({ who, deed }) => who === first.who && deed === first.deed);
    errors.warn(at, sentence(first, [...new Set([first, ...same].map(({ gain }) => gain))], places.has(first.place)));
  }
  if (search.isCut)
    return errors.warn(
      'schema',
      `the search for ways to a right ended after ${search.stepsMax} steps, so warnings may be missing`,
    );
  for (const { directive, place, who, gain } of intentions.filter((each) => !found.has(keyOf(each))))
    errors.warn(directive, `@intended has no effect, since no warning of ${place} says that "${who}" may ${gain}`);
}

function findingsOf(search: Search): readonly Finding[] {
  if (search.empty.declarations.rules === undefined) return [];
  const rights = rightsIn(search);
  const finders = [gainedRoles, otherEntries, gainedRights, shedBans, forgedAuthors, misplacedEntities, hiddenEnds];
  return finders.flatMap((find) => [...find(search, rights)]);
}

function sentence({ place, who, deed, mend }: Finding, gains: readonly string[], isOfApp: boolean): string {
  const [type, field] = place.split('.');
  const stated = `who: ${JSON.stringify(who)}, may: [${gains.map((gain) => `"${gain}"`).join(', ')}]`;
  const intention = isOfApp
    ? `@intended(${stated})`
    : `@intended(${field ? `field: "${field}", ` : ''}${stated}) at ${type}`;
  return `${deed}, and so ${inWords(gains)}: ${mend}, or state ${intention}`;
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
          return [valueFromASTUntyped(may)].flat().map((gain) => ({ directive, place, who, gain: String(gain) }));
        }),
      ),
    );
}
