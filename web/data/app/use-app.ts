import { useLive } from '#server/client/react.ts';
import { graph } from '../../connection/page-client.ts';
import { AppDocument, type AppQuery } from '../../generated/later/graphql.ts';

const none: AppQuery['declared'] = { social: false, subject: null, jobType: null, queries: [], mutations: [] };

/** The people, jobs and functions of the app. */
export function useApp(): AppQuery['declared'] {
  return useLive(graph, AppDocument).data?.declared ?? none;
}
