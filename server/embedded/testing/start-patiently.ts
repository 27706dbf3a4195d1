import { start, type Graph, type StartOptions } from '../start.ts';

/** On a busy machine, any operation may miss the usual deadlines, and be logged as slow. */
const patientSettings = {
  INSTAFACE_MUTATION_DEADLINE_MS: '30000',
  INSTAFACE_READ_DEADLINE_MS: '30000',
  INSTAFACE_CALL_DEADLINE_MS: '60000',
  INSTAFACE_DATABASE_TIMEOUT_MS: '30000',
  INSTAFACE_SLOW_OPERATION_MS: '0',
};

/** `start` for tests that are not about time. */
export function startPatiently(options: StartOptions): Promise<Graph> {
  return start({ ...options, env: { ...patientSettings, ...options.env } });
}
