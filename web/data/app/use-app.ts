import { useSteadyQuery } from '../../connection/steady-query.ts';
import { AppDocument, type AppQuery } from '../../generated/later/graphql.ts';

const none: AppQuery['declared'] = { subject: null, jobType: null, mutations: [] };

/** The people, jobs and mutations of the app. */
export function useApp(): AppQuery['declared'] {
  return useSteadyQuery({ query: AppDocument })[0].data?.declared ?? none;
}
