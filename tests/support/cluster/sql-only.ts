/** The settings of a node that answers lists and searches from the database, so that a test sees the indexes there. */
export const sqlOnly = { INSTAFACE_MEMORY_INDEXES: '0' } as const;
