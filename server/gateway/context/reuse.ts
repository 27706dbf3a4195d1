/** Who may get an answer, or a part of one, from the cache. Whatever a run reads beside the graph narrows that. */
export interface Reuse {
  /** `everybody`: all clients for whom the rules decide alike. `caller`: the same person. */
  readonly by: 'everybody' | 'caller' | 'nobody';
  /** Why not everybody may. Operators see it. */
  readonly reason: string;
}

export const reuses = {
  unlimited: { by: 'everybody', reason: '' },
  ofCaller: { by: 'caller', reason: 'it depends on who asks' },
  unrecordedDecision: { by: 'caller', reason: 'it depends on a decision of the rules that was not recorded' },
  outsideGraph: { by: 'nobody', reason: 'it reads more than the graph' },
  untracked: { by: 'nobody', reason: 'it depends on too many values, or on values that are not tracked' },
  cut: { by: 'nobody', reason: 'one of its lists is cut' },
  formerRules: { by: 'nobody', reason: 'the rules changed while it was read' },
} as const satisfies Record<string, Reuse>;

/** The one that allows less. Of equal ones, the first. */
export function narrower(first: Reuse, second: Reuse): Reuse {
  return first.by === 'everybody' || (first.by === 'caller' && second.by === 'nobody') ? second : first;
}
