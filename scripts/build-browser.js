// Bundles what runs in a browser: one script per page, and the style sheets.
// runner/report/html/page.ts reads the result.
import { build } from 'esbuild';

const PAGES = ['report', 'explain', 'walk', 'messages', 'results'];

await build({
  entryPoints: [...PAGES.map((page) => `runner/report/browser/${page}.ts`), 'runner/report/browser/styles/*.css'],
  outdir: 'dist/bundle/browser',
  entryNames: '[name]',
  bundle: true,
  minify: true,
  format: 'iife',
  target: ['chrome109', 'firefox113', 'safari16.4'],
});
