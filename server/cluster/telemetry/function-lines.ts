/** Collects what functions have logged. Any node may have been the leader, so all are asked, on the `monitor` channel. */
import * as is from '#consensus/collections/checks.ts';
import type { Links } from '#consensus/transport/links.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import { functionLinesMax, type FunctionLine } from '#server/observability/function-log.ts';
import type { NodeService } from '../node-service.ts';

export const isFunctionLinesRequest = is.variants('about', { functionLines: {} });
const isAnswer = is.fields({
  lines: is.listOf(is.fields({ time: is.number, function: is.string, isProblem: is.flag, text: is.string })),
});

const timeoutMs = 1_000;

/** Leaves out nodes that do not answer in time, or are too old to know the request. */
export async function collectFunctionLines(
  links: Pick<Links, 'self' | 'request'>,
  nodes: readonly NodeId[],
  own: readonly FunctionLine[],
): ReturnType<NodeService['functionLog']> {
  const linesOf = async (node: NodeId): Promise<readonly FunctionLine[]> => {
    if (node === links.self) return own;
    const answer = await links.request(node, 'monitor', { about: 'functionLines' }, { timeoutMs }).catch(() => null);
    return isAnswer(answer) ? answer.lines : [];
  };
  const all = await Promise.all(nodes.map(async (node) => (await linesOf(node)).map((line) => ({ ...line, node }))));
  return all
    .flat()
    .sort((one, other) => one.time - other.time)
    .slice(-functionLinesMax)
    .reverse();
}
