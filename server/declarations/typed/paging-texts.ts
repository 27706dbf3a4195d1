/** The SDL that all generated lists have in common. */

export const pagingArguments = `
  "The size of the page: 20 by default, at most 1,000."
  first: Int
  "The cursor after which the page starts."
  after: String
  "The size of a page that is counted back from \`before\`, or from the end of the list: at most 1,000."
  last: Int
  "The cursor before which the page ends."
  before: String
`;

export const countBeforeField = `
  "The number of entries before a cursor, such as the unread ones. Null if too many would have to be checked. A search needs \`sortBy\` for it."
  countBefore(
    "The cursor of an entry, which may be gone. Without it, all entries count."
    cursor: String
    "The count stops here: at most 1,000."
    max: Int! = 100
  ): Int
`;
