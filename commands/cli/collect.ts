import type { Command } from 'commander';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { closingJson } from '../batch/batch-report.js';
import { ciPipelineIn, isGithub } from '../batch/ci-environment.js';
import { collect } from '../batch/collect/collect.js';
import { NightPage } from '../batch/night-page.js';
import { ReportFiles } from '../batch/report-files.js';
import { githubAnnotator } from '../../runner/report/ci/log.js';
import { batchSummaryText } from '../../runner/report/console/batch-summary.js';
import { hasColor } from '../../runner/run/report.js';
import type { CliContext } from '../../runner/shared/context.js';
import { commandLineLayers, layeredOptions } from '../../runner/shared/load-options.js';
import { commandWith } from './options.js';

const OPTIONS = {
  results: { ...TEST_OPTIONS.results, help: 'merge the parts into this folder' },
  junit: TEST_OPTIONS.junit,
  artifact: TEST_OPTIONS.artifact,
  json: { ...TEST_OPTIONS.json, help: 'print one JSON document to standard output' },
} as const;

/** `faultline collect`: merges the results of shards and reports them as one suite. */
export function collectCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('collect', OPTIONS)
    .argument('<part...>', "a shard's results folder, or a folder that contains it")
    .action((paths: readonly string[], flags: Record<string, unknown>) => {
      const options = layeredOptions(OPTIONS, commandLineLayers({ flags, environment: context.environment }));
      const { results: root = 'results', artifact } = options;
      const { report: collected, code } = collect(paths, { root, artifact, pipeline: ciPipelineIn(context) });
      const files = new ReportFiles(options.junit, context);
      const report = files.writePage(new NightPage(root), collected);
      files.writeReport(report, true);
      if (isGithub(context)) {
        const annotate = githubAnnotator();
        context.err([...report.runs.map((run) => annotate.run(run, report)), annotate.end(report)].join(''));
      }
      context.err(batchSummaryText(report, { columns: context.columns, color: hasColor(context) }));
      if (options.json === true) context.out(closingJson(report, code));
      done(code);
    });
}
