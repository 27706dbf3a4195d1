/** The first commit of each large deletion puts this key, so that readers leave out what is doomed. The leader removes it when no deletion is left. */
export const deletionUnderWay = { kind: 'unique', type: '__Deletion', key: 'under way' } as const;
