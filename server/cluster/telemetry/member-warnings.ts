/** Warnings about members that differ in a way that only an operator can mend. */
import type { NodeReport } from '../node-service.ts';

/** A warning if nodes take part whose release does not work together with that of this node; else null. Only two successive releases do. */
export function mixtureWarning(version: string, reports: readonly Pick<NodeReport, 'id' | 'version'>[]): string | null {
  const others = reports.flatMap((other) =>
    worksWith(version, other.version) ? [] : `${other.id} runs ${other.version}`,
  );
  if (others.length === 0) return null;
  return `versions that do not work together: this node runs ${version}, ${others.join(', ')}; stop all nodes, then start them with one version`;
}

/** A warning if only some nodes have the functions of the app; else null. The graph would depend on which node leads. */
export function functionsWarning(reports: readonly Pick<NodeReport, 'id' | 'hasFunctions'>[]): string | null {
  const idsWith = (hasFunctions: boolean): string =>
    reports
      .flatMap((each) => (each.hasFunctions === hasFunctions ? each.id : []))
      .sort()
      .join(', ');
  const [having, lacking] = [idsWith(true), idsWith(false)];
  if (having === '' || lacking === '') return null;
  return `the file with the functions is at ${having}, but not at ${lacking}: a leader without it lets every change pass and does no jobs; give all nodes the same files`;
}

/** Names the nodes whose schema or functions differ from those of most nodes. All nodes come to the same texts, so `status` prints each once. */
export function appWarnings(reports: readonly Pick<NodeReport, 'id' | 'appDigests'>[]): readonly string[] {
  const sorted = reports.toSorted((left, right) => (left.id < right.id ? -1 : 1));
  const idsOf = (group: typeof reports): string => group.map(({ id }) => id).join(', ');
  return (['schema', 'functions'] as const).flatMap((part) => {
    const known = sorted.filter(({ appDigests }) => typeof appDigests?.[part] === 'string');
    const groups = [...Map.groupBy(known, ({ appDigests }) => appDigests?.[part]).values()];
    const [most = [], ...others] = groups.toSorted((left, right) => right.length - left.length);
    if (others.length === 0) return [];
    const differs = part === 'schema' ? 'differs from that' : 'differ from those';
    return `the ${part} of ${idsOf(others.flat())} ${differs} of ${idsOf(most)}: finish the rolling restart, or give all nodes the same files and settings`;
  });
}

function worksWith(version: string, otherVersion: string): boolean {
  const [own, other] = [version, otherVersion].map((text) => /^(\d+)\.(\d+)\./.exec(text)?.slice(1).map(Number));
  if (own === undefined || other === undefined) return true;
  const [[major = 0, minor = 0], [otherMajor, otherMinor = 0]] = [own, other];
  return major === otherMajor && Math.abs(minor - otherMinor) <= 1;
}
