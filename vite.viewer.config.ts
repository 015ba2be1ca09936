import { defineConfig } from 'vite';

/** Puts the report's viewer into one script that every report carries. */
export default defineConfig({
  logLevel: 'warn',
  build: {
    target: 'es2022',
    outDir: 'dist/bundle',
    emptyOutDir: false,
    lib: {
      entry: 'app/report/viewer/main.ts',
      formats: ['iife'],
      name: 'faultlineReport',
      fileName: () => 'report-viewer.js',
    },
  },
});
