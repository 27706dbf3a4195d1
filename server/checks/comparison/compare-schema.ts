import { setImmediate } from 'node:timers/promises';
import { associationsFrom, type AssociationDeclaration, type Declarations } from '#server/graph/declarations.ts';
import type { AssociationType, EntityType } from '#server/graph/identifiers.ts';
import { associationName, entityTypeName, typeNamed } from '#server/graph/schema-names.ts';
import { RenameComparison, refusedAssociations, TypeComparison, refusedRename } from './type-comparison.ts';
import { CombinationComparison } from './combination-comparison.ts';
import { formerTargets, isAmong } from './former-targets.ts';
import { hiddenAssociations } from './hidden-associations.ts';
import { RuleComparison } from './rule-comparison.ts';
import { SharedEmails } from './shared-emails.ts';
import { formerLists } from './former-lists.ts';
import { lossFindings } from './loss-findings.ts';
import { wasEdit } from '../advice/edits.ts';
import { SchemaCopy } from './schema-copy.ts';
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { keepsType } from '#server/graph/schema-change/recorded-rules.ts';
import { judgeChange } from '#server/graph/schema-change/compare-rights.ts';
import { listedEntitiesMax, proposalsMax, refuses, type SchemaFinding } from './schema-finding.ts';
import { dataOf, listsAt, type StoredGraph } from './stored-graph.ts';
import { UndeclaredProperties } from './undeclared-properties.ts';
import { WidenedRules } from './widened-rules.ts';
import { allEntities, type StoredEntity } from '#server/import-export/transfer/graph-pages.ts';

/** How many entities the message of a finding lists. */
const shownMax = 10;
/** These would repeat an `ENTITIES_UNREADABLE` of the same field. */
const ofValues: ReadonlySet<SchemaFinding['code']> = new Set(['VALUES_MISSING', 'VALUES_REFUSED']);

/** A larger type is not read if the change leaves it alone, or is refused anyway. */
const alwaysReadMax = 20_000;

/** Reads the entities whose types the schema declares, and the associations whose properties it declares or hides. */
export async function compareSchema(
  schema: Pick<SchemaDeclarations, 'declarations' | 'readEdited'>,
  graph: StoredGraph,
): Promise<readonly SchemaFinding[]> {
  const [{ declarations }, { record }] = [schema, graph];
  const copy = new SchemaCopy(schema, record);
  const pace = { nowMs: () => performance.now(), pause: () => setImmediate() };
  const { losses, rights, unreadable } = await judgeChange(declarations, record, dataOf(graph), pace);
  const findings = [...lossFindings(losses, { declarations, record, copy }), ...rights, ...unreadable];
  const isRefused = findings.some(refuses);
  const refused = new Set(unreadable.map(({ subject }) => subject));
  const undeclared = declarations.rules?.isStrict === true ? new UndeclaredProperties() : null;
  const edges = new AssociationProperties(declarations, graph, undeclared);
  const rules = new RuleComparison(declarations, record);
  const widened = new WidenedRules(declarations, graph);
  for (const { type, count, key } of graph.types) {
    const declaration = declarations.entities.get(type);
    const renamed = declaration === undefined ? typeNamed(declarations.entities, type) : undefined;
    if (renamed !== undefined) {
      findings.push(refusedRename(type, `${count} are stored as ${type} already`, renamed.type));
      continue;
    }
    if (declaration === undefined) {
      findings.push(hiddenType({ type, count }, newTypesOf(declarations, graph), copy));
      continue;
    }
    if (count > alwaysReadMax && (isRefused || keepsType(record, declarations, type))) continue;
    const comparison = new TypeComparison(declaration, key, (property) =>
      graph.defaultOf({ kind: 'entity', type }, property),
    );
    const subject = declarations.rules?.subject;
    const emails = subject?.isEmail && subject.type === type ? new SharedEmails(declaration, subject) : null;
    const renames = new RenameComparison(declaration);
    const combinations = (declaration.combinations ?? []).map(
      (each) => new CombinationComparison(each, declarations, graph),
    );
    const required = associationsFrom(declarations, type).filter((association) => association.required === true);
    const missing = required.map((association): Missing => ({ association, ids: [], count: 0 }));
    for await (const page of allEntities(graph, type)) {
      for (const entity of page) comparison.add(entity);
      renames.add(page);
      emails?.add(page);
      undeclared?.add(declaration.renamed ?? type, declaration.properties, page);
      rules.add(declaration, page);
      for (const each of missing) await addMissing(each, graph, page);
      for (const each of combinations) await each.add(page);
      await edges.add(type, page);
      await widened.add(type, page);
    }
    findings.push(
      ...renames.findings(),
      ...comparison.findings(copy),
      ...(emails?.findings() ?? []),
      ...combinations.flatMap((each) => each.findings()),
    );
    for (const each of missing)
      if (each.count > 0 && !isAmong(refused, each.association, declarations))
        findings.push(missingFinding(declarations, type, each));
  }
  findings.push(...rules.findings(graph.associationTypes), ...widened.findings(), ...(undeclared?.findings() ?? []));
  findings.push(...edges.findings(copy), ...refusedAssociations(declarations, graph.associationTypes));
  findings.push(...hiddenAssociations(declarations, graph, copy), ...(await formerLists(declarations, graph)));
  findings.push(...(await formerTargets(declarations, graph, refused)));
  return findings.filter(({ code, subject }) => !(refused.has(subject) && ofValues.has(code)));
}

/** The declared types without entities. */
function newTypesOf({ entities }: Declarations, graph: StoredGraph): readonly string[] {
  return [...entities.values()]
    .filter(({ type, renamed }) => renamed === undefined && graph.types.every((stored) => stored.type !== type))
    .map(({ type }) => type);
}

/** One of `newTypes` may be its new name. */
function hiddenType(
  { type, count }: { readonly type: string; readonly count: number },
  newTypes: readonly string[],
  copy: SchemaCopy,
): SchemaFinding {
  const fitting = newTypes
    .filter((name) => copy.defines(name))
    .slice(0, proposalsMax)
    .filter((name) => copy.passes([wasEdit(name, type)], ({ entities }) => entities.has(type)));
  const renaming = `if ${type} was renamed, add @was(name: "${type}") to its new name (${fitting.join(', ')}?); otherwise `;
  return {
    code: 'TYPES_HIDDEN',
    subject: type,
    message: `${count} stored, and the schema does not declare the type: they are hidden and not deleted`,
    advice: `${fitting.length > 0 ? renaming : ''}declare it again, or delete them after the restart with \`instaface purge ${type}\``,
  };
}

/** The entities of one type that lack an association which the schema requires. */
interface Missing {
  readonly association: AssociationDeclaration;
  readonly ids: string[];
  count: number;
}

async function addMissing(missing: Missing, graph: StoredGraph, entities: readonly StoredEntity[]): Promise<void> {
  const having = new Set<string>();
  for await (const { of, associations } of listsAt(graph, entities, missing.association.type))
    if (associations.length > 0) having.add(of.from);
  const found = entities.filter(({ id }) => !having.has(id));
  missing.count += found.length;
  missing.ids.push(...found.slice(0, listedEntitiesMax - missing.ids.length).map(({ id }) => id));
}

function missingFinding(declarations: Declarations, type: string, { association, ids, count }: Missing): SchemaFinding {
  const more = count > shownMax ? `, and ${count - shownMax} more (--json lists them)` : '';
  return {
    code: 'ASSOCIATION_MISSING',
    subject: entityTypeName(declarations, type),
    message: `${associationName(association)} (a ${entityTypeName(declarations, association.toType)}) is required, and ${count} stored have none: ${ids.slice(0, shownMax).join(', ')}${more}`,
    advice: `give each of them one, also after the restart: until then, the field fails for them (SCHEMA_DIFFERS), or is null if it has no !`,
    entities: ids,
  };
}

/** Compares the properties of stored associations with the object types that declare them. */
class AssociationProperties {
  readonly #declarations: Declarations;
  readonly #graph: StoredGraph;
  readonly #comparisons = new Map<AssociationType, TypeComparison>();
  /** Collects the undeclared properties. Null if the schema is not strict. */
  readonly #undeclared: UndeclaredProperties | null;

  constructor(declarations: Declarations, graph: StoredGraph, undeclared: UndeclaredProperties | null) {
    this.#undeclared = undeclared;
    this.#declarations = declarations;
    this.#graph = graph;
  }

  async add(type: EntityType, entities: readonly StoredEntity[]): Promise<void> {
    for (const { type: association, renamed = association, inverse, properties: declared } of associationsFrom(
      this.#declarations,
      type,
    )) {
      // An association and its inverse have the same properties, so one of them is enough.
      if ((declared === undefined && this.#undeclared === null) || (inverse !== null && inverse < association))
        continue;
      let comparison = this.#comparisons.get(association);
      if (comparison === undefined && declared !== undefined) {
        comparison = new TypeComparison(
          { type: declared.type, key: null, properties: declared.properties },
          null,
          (property) => this.#graph.defaultOf({ kind: 'association', type: association }, property),
        );
        this.#comparisons.set(association, comparison);
      }
      const isSymmetric = inverse === association;
      for await (const { associations } of listsAt(this.#graph, entities, association, { isSymmetric })) {
        for (const { properties } of associations) comparison?.add({ properties });
        this.#undeclared?.add(renamed, declared?.properties, associations);
      }
    }
  }

  findings(copy: SchemaCopy): readonly SchemaFinding[] {
    return [...this.#comparisons.values()].flatMap((comparison) => comparison.findings(copy));
  }
}
