import { type NodeProcess } from './node-process.ts';
import { degradedIn } from '#server/client/node-health.ts';

const everyMs = 2_000;
const healthTimeoutMs = 1_000;

/** Prints each problem that serving nodes report, once when it begins and once when it is over. Returns a function that stops this. */
export function followDegraded(
  nodes: () => readonly Pick<NodeProcess, 'health'>[],
  say: (line: string) => void,
  isPaused = (): boolean => false,
): () => void {
  /** What was printed, by the text without its numbers: a problem whose numbers change is still the same. */
  const printed = new Map<string, string>();
  const look = async (): Promise<void> => {
    const healths = await Promise.all(nodes().map((node) => node.health(healthTimeoutMs)));
    const reports = healths.flatMap((health) => degradedIn(health).map((text) => ({ text, id: health?.['node'] })));
    const found = Map.groupBy(reports, ({ text }) => text.replaceAll(/\d+/g, '0'));
    for (const [problem, same] of found) {
      if (printed.has(problem)) continue;
      const text = same[0]?.text ?? '';
      printed.set(problem, text);
      say(`Warning (${same.map(({ id }) => String(id)).join(', ')}): ${text}`);
    }
    // A node that does not answer has not reported that its problem is over.
    if (healths.includes(null)) return;
    for (const [problem, text] of printed) if (!found.has(problem) && printed.delete(problem)) say(`Solved: ${text}`);
  };
  let isLooking = false;
  const timer = setInterval(() => {
    if (isLooking || isPaused()) return;
    isLooking = true;
    void look().finally(() => {
      isLooking = false;
    });
  }, everyMs).unref();
  return () => clearInterval(timer);
}
