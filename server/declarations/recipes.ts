/** The sections of the manual to which warnings about rules refer. */
export const recipes = {
  statedRules: 'docs/rules.md#only-the-owner',
  privateFields: 'docs/rules.md#private-fields-of-a-profile',
  appRoles: 'docs/rules.md#admins-and-moderators-roles',
  blocks: 'docs/rules.md#block-a-user',
  states: 'docs/rules.md#allowed-state-changes',
  functions: 'docs/rules.md#who-may-call-a-function-or-upload-files',
  groups: 'docs/recipes.md#groups-with-roles',
  rights: 'docs/reference/rules.md#declare',
  paths: 'docs/reference/rules.md#paths',
  reading: 'docs/reference/rules.md#reading',
  parents: 'docs/reference/rules.md#choosing-a-parent',
  owners: 'docs/reference/rules.md#giving-away-and-taking-over',
  associations: 'docs/reference/rules.md#grants-at-associations',
  sharedAssociations: 'docs/reference/rules.md#symmetric-and-shared-associations',
  cascades: 'docs/reference/types.md#what-a-deletion-does',
  withoutStrict: 'docs/reference/rules.md#without-strict',
} as const;
