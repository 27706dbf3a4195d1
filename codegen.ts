import type { CodegenConfig } from '@graphql-codegen/cli';
import { preset } from '@graphql-codegen/client-preset';

/** The preset has no setting for where `gql` comes from. urql has one, and the client has urql. */
const clientPreset: typeof preset = {
  ...preset,
  buildGeneratesSection: async (options) => {
    const files = await preset.buildGeneratesSection(options);
    return files.map((file) => ({ ...file, config: { ...file.config, gqlImport: 'urql#gql' } }));
  },
};

/** The documents of the console with their types. */
function clientOutput(documents: string[]): CodegenConfig['generates'][string] {
  return {
    documents,
    preset: clientPreset,
    presetConfig: { fragmentMasking: false },
    config: {
      /** As text, with each fragment once: as objects, the documents would take 3 kB more of the first load. */
      documentMode: 'graphQLTag',
      enumsAsTypes: true,
      useTypeImports: true,
      importExtension: '.ts',
      strictScalars: true,
      /** As they are on the wire. */
      scalars: {
        ID: 'string',
        DateTime: 'string',
        Picture: 'string',
        PrivatePicture: 'string',
        File: 'string',
        PrivateFile: 'string',
        JSON: 'unknown',
        JSONObject: 'Record<string, unknown>',
        LogIndex: 'string',
        Sequence: 'string',
      },
    },
  };
}

/** Runs after server/node/print-schema.ts has written the schema as clients see it. */
const config: CodegenConfig = {
  schema: 'schema/generated/schema.graphql',
  generates: {
    'schema/generated/server.ts': {
      plugins: ['./schema/generated-mark.ts', 'typescript'],
      config: {
        enumsAsTypes: true,
        useTypeImports: true,
        importExtension: '.ts',
        immutableTypes: true,
        avoidOptionals: { field: true, inputValue: false },
        skipTypename: true,
        strictScalars: true,
        defaultScalarType: 'unknown',
        /** As resolvers see them: times are milliseconds, log indexes whole numbers. */
        scalars: {
          ID: { input: 'string', output: 'string' },
          DateTime: { input: 'number', output: 'number' },
          Picture: { input: 'string', output: 'string' },
          PrivatePicture: { input: 'string', output: 'string' },
          File: { input: 'string', output: 'string' },
          PrivateFile: { input: 'string', output: 'string' },
          LogIndex: { input: 'number', output: 'number' },
          Sequence: { input: 'number', output: 'number' },
          JSON: { input: 'unknown', output: 'unknown' },
          JSONObject: { input: 'Readonly<Record<string, unknown>>', output: 'Readonly<Record<string, unknown>>' },
        },
      },
    },
    'web/generated/': clientOutput(['web/documents/*.graphql']),
    // A separate module, because the first load does not need these documents.
    'web/generated/later/': clientOutput(['web/documents/later/*.graphql', 'web/documents/fragments.graphql']),
  },
};

export default config;
