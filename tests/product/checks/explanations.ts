/** The explanation of a right agrees with the decision, and its parts agree with each other. */
import { deepStrictEqual, ok } from 'node:assert/strict';
import type { ExplainedRight } from '#schema/generated/server.ts';
import { typeOf } from '../model/app.ts';
import { deletionOf } from '../model/changes.ts';
import type { Actor, Entity, Graph } from '../model/graph.ts';
import { idOf } from '../model/reads.ts';
import { faultsOfRights } from '../model/rights.ts';
import type { Request } from '../site/documents.ts';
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

function* rightsTo(graph: Graph, actor: Actor, entity: Entity): Iterable<readonly [string, boolean]> {
  const mayRead = graph.may(actor, 'read', entity);
  const mayUpdate = mayRead && graph.may(actor, 'update', entity);
  yield ['read', mayRead];
  yield ['update', mayUpdate];
  yield ['delete', faultsOfRights({ before: graph, after: graph, actor }, [deletionOf(entity)]).length === 0];
  for (const { name, read, write } of typeOf(graph.app, entity.type).properties) {
    if (read === undefined && write === undefined) continue;
    const isShown = mayRead && graph.allows(actor, read, entity);
    yield [`read ${name}`, isShown];
    yield [`update ${name}`, isShown && mayUpdate && graph.allows(actor, write, entity)];
  }
}

const failedPart = /^(\w+ leads nowhere|.*, not to |the .* fails|the entity is not|no path|an inherited rule refuses)/;

function checkParts({ isAllowed, reason, rules, text }: ExplainedRight): void {
  const { denials = [], grants = [] } = Object.groupBy(rules, ({ isDenial }) => (isDenial ? 'denials' : 'grants'));
  const [isDenied, isGranted] = [denials, grants].map((all) => all.some(({ holds }) => holds));
  if (isAllowed) ok(!isDenied && (isGranted || grants.length === 0), text);
  if (reason.startsWith('No ')) ok(!isGranted, text);
  for (const { holds, details, location } of rules)
    ok(location !== null && holds !== details.some((line) => failedPart.test(line)), text);
}
