import js from '@eslint/js';
import tseslint from 'typescript-eslint';

const VAGUE_NAME = 'Identifier[name=/^(told|own|given|wanted)$/i]';

export default tseslint.config(
  { ignores: ['dist/', 'node_modules/', 'results/'] },
  js.configs.recommended,
  {
    rules: {
      'no-restricted-syntax': [
        'error',
        {
          selector: [
            `:matches(VariableDeclarator, FunctionDeclaration) > ${VAGUE_NAME}.id`,
            `:function > ${VAGUE_NAME}.params`,
            `ArrayPattern > ${VAGUE_NAME}`,
            `AssignmentPattern > ${VAGUE_NAME}.left`,
            `ObjectPattern > Property > ${VAGUE_NAME}.value`,
          ].join(', '),
          message: 'Name the variable for what it holds.',
        },
      ],
    },
  },
  {
    files: ['**/*.ts'],
    extends: [...tseslint.configs.recommendedTypeChecked],
    languageOptions: {
      parserOptions: {
        // This is faster than `projectService`, which opens each file as an editor would.
        project: ['tsconfig.json', 'app/report/browser/tsconfig.json'],
        tsconfigRootDir: import.meta.dirname,
      },
    },
    rules: {
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      '@typescript-eslint/require-await': 'off',
      eqeqeq: ['error', 'always'],
      'no-console': 'error',
    },
  },
  {
    files: [
      'examples/{adapter,broker,clients,plugins,postgres}/**/*.mjs',
      'tests/{beacon,brittle,gossip,pages,keeper,raft,released,sharded,stores,two-tiers}/*.?js',
    ],
    languageOptions: {
      globals: {
        process: 'readonly',
        URL: 'readonly',
        fetch: 'readonly',
        Buffer: 'readonly',
        AbortController: 'readonly',
        AbortSignal: 'readonly',
      },
    },
  },
  {
    files: ['bin/*.js', '.ci/*.js', 'scripts/*.?(c)js', '*.js', 'examples/shop/**/*.js', 'tests/dev-server.mjs'],
    languageOptions: { globals: { process: 'readonly', console: 'readonly', URL: 'readonly' } },
  },
  {
    files: ['bin/*.js', 'scripts/*.cjs'],
    languageOptions: { sourceType: 'commonjs', globals: { __dirname: 'readonly', Buffer: 'readonly' } },
  },
);
