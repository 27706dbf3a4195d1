import { useLive } from '#server/client/react.ts';
import { graph } from '../../connection/page-client.ts';
import { AppDocument, type AppQuery } from '../../generated/later/graphql.ts';

const none: AppQuery['declared'] = { social: false, subject: null, jobType: null, mutations: [] };

/** The people, jobs and mutations of the app. */
export function useApp(): AppQuery['declared'] {
  return useLive(graph, AppDocument).data?.declared ?? none;
}
