/** The explanation of a right agrees with the decision, and its parts agree with each other. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import type { ExplainedRight } from '#schema/generated/server.ts';
import { fieldOf, namedRightsOf, typeOf, type App } from '../model/app.ts';
import { deletionOf, type Change } from '../model/changes.ts';
import type { Actor, Entity, Graph } from '../model/graph.ts';
import { idOf } from '../model/reads.ts';
import { faultsOfRights } from '../model/rights.ts';
import { typedOperation, type Request } from '../site/documents.ts';
import { withNewNames } from '../site/names.ts';

const query = `query ($id: ID!, $subject: String) {
  it: declared { why(id: $id, subject: $subject) { right property isAllowed reason text rules { isDenial holds location details } } }
}`;

/** Returns the rights that the client has. `ask`: answers an operator with the field `it`. */
export async function checkExplanation(
  ask: (request: Request) => Promise<unknown>,
  { graph, entity, handle }: { readonly graph: Graph; readonly entity: Entity; readonly handle: string | null },
): Promise<string[]> {
  const answer = await ask({ query, variables: { id: idOf(entity.tag), subject: handle } });
  const { why } = answer as { readonly why: readonly ExplainedRight[] };
  const explained = new Map(why.map((each) => [`${each.right} ${each.property ?? ''}`.trim(), each]));
  for (const [name, isAllowed] of rightsTo(graph, { handle }, entity)) {
    const right = explained.get(withNewNames(graph.app, name));
    deepStrictEqual(right?.isAllowed, isAllowed, `the model says ${isAllowed} to ${name}: ${right?.text}`);
  }
  why.forEach(checkParts);
  return [...explained].flatMap(([name, { isAllowed }]) => (isAllowed ? name : []));
}

/** Compares `declared { rights }`. `ask`: answers the client with the field `it`. */
export async function checkNamedRights(
  ask: (request: Request) => Promise<unknown>,
  { graph, entity, handle }: { readonly graph: Graph; readonly entity: Entity; readonly handle: string | null },
): Promise<void> {
  const names = namedRightsOf(graph.app, entity.type);
  if (names.length === 0) return;
  const fields = names.map((name) => `${name}: may(right: "${name}")`).join(' ');
  const variables = { id: idOf(entity.tag) };
  const answer = await ask({ query: `query ($id: ID!) { it: declared { rights(id: $id) { ${fields} } } }`, variables });
  const rights = Object.fromEntries(names.map((name) => [name, graph.has({ handle }, name, entity)]));
  deepStrictEqual(answer, { rights: graph.may({ handle }, 'read', entity) ? rights : null });
}

const ofChange = `query ($subject: String, $right: String, $type: String, $input: JSON, $id: ID, $association: String, $target: ID) {
  it: declared { why(subject: $subject, right: $right, type: $type, input: $input, id: $id, association: $association, target: $target) {
    right isAllowed text needs { isAllowed reason text rules { isDenial holds location details } }
  } }
}`;

/** Asks `why` about a change. Null: it is neither a creation, nor just one association. */
export function questionAbout(app: App, subject: string | null, change: Change): Request | null {
  const { act, type, tag, values, links } = change;
  if (act === 'create')
    return { query: ofChange, variables: { subject, right: act, type, input: typedOperation(app, change).input } };
  const [link] = links;
  if (!link?.to || links.length > 1 || Object.keys(values).length > 0) return null;
  const right = link.how === 'remove' ? 'remove' : 'add';
  // A mutation clears a single association without naming its end.
  if (right === 'remove' && fieldOf(app, link.field).isSingle) return null;
  return {
    query: ofChange,
    variables: { subject, right, id: idOf(tag), association: link.field, target: idOf(link.to) },
  };
}

/** `answer`: the field `it` for that question. `code`: that of the mutation which has followed it, or `done`. */
export function checkExplainedChange(answer: unknown, code: string): void {
  const [explained] = (answer as { readonly why: readonly ExplainedRight[] | null } | null)?.why ?? [];
  const { right, isAllowed, text, needs = [] } = explained ?? {};
  const message = `the mutation ends with ${code}: ${text}`;
  if (code === 'done' || code === 'FORBIDDEN') deepStrictEqual(isAllowed, code === 'done', message);
  // `removeAssociation` takes an association back from a hidden entity, but an update of that entity does not find it.
  if (isAllowed) ok((code !== 'NOT_FOUND' || right === 'remove') && needs.every((each) => each.isAllowed), message);
  needs.forEach(checkParts);
}

function* rightsTo(graph: Graph, actor: Actor, entity: Entity): Iterable<readonly [string, boolean]> {
  const mayRead = graph.may(actor, 'read', entity);
  const mayUpdate = mayRead && graph.may(actor, 'update', entity);
  yield ['read', mayRead];
  yield ['update', mayUpdate];
  yield ['delete', faultsOfRights({ before: graph, after: graph, actor }, [deletionOf(entity)]).length === 0];
  for (const right of namedRightsOf(graph.app, entity.type)) yield [right, graph.has(actor, right, entity)];
  for (const { name, read, write } of typeOf(graph.app, entity.type).properties) {
    if (read === undefined && write === undefined) continue;
    const isShown = mayRead && graph.allows(actor, read, entity);
    yield [`read ${name}`, isShown];
    yield [`update ${name}`, isShown && mayUpdate && graph.allows(actor, write, entity)];
  }
}

const failedPart =
  /^(\w+ leads nowhere|.*, not to |the .* fails|the (entity|target) is not|no path|an inherited rule refuses)/;

function checkParts({ isAllowed, reason, rules, text }: ExplainedRight): void {
  const { denials = [], grants = [] } = Object.groupBy(rules, ({ isDenial }) => (isDenial ? 'denials' : 'grants'));
  const [isDenied, isGranted] = [denials, grants].map((all) => all.some(({ holds }) => holds));
  if (isAllowed) ok(!isDenied && (isGranted || grants.length === 0), text);
  if (reason.startsWith('No ')) ok(!isGranted, text);
  for (const { holds, details, location } of rules)
    ok(location !== null && holds !== details.some((line) => failedPart.test(line)), text);
}
