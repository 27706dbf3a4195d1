/** The sections of the manual to which findings about rules refer. */
export const recipes = {
  statedRules: 'docs/rules.md#only-the-owner',
  appRoles: 'docs/rules.md#admins-and-moderators-roles',
  blocks: 'docs/rules.md#block-a-user',
  states: 'docs/rules.md#allowed-state-changes',
  privateFiles: 'docs/reference/files.md#private-files-and-pictures',
  groups: 'docs/recipes.md#groups-with-roles',
  paths: 'docs/reference/rules.md#paths',
  reading: 'docs/reference/rules.md#reading',
  parents: 'docs/reference/rules.md#choosing-a-parent',
  owners: 'docs/reference/rules.md#giving-away-and-taking-over',
  associations: 'docs/reference/rules.md#grants-at-associations',
  sharedAssociations: 'docs/reference/rules.md#symmetric-and-shared-associations',
  cascades: 'docs/reference/types.md#what-a-deletion-does',
  renaming: 'docs/reference/types.md#rename',
} as const;
