import type { Draws } from '../draw/draws.ts';
import type { Run } from '../run.ts';

export interface Step {
  /** How often it is drawn, in relation to the others. */
  readonly weight: number;
  play(run: Run, draws: Draws): Promise<void>;
}

export type Steps = Readonly<Record<string, Step>>;

/** A step throws it if the app or its graph has nothing for it. The step is then not counted. */
export class NotApplicable extends Error {}
