import type { Command } from 'commander';
import { textWidth } from '../../runner/shared/answer.js';
import { definition } from '../../runner/shared/columns.js';
import { messageWidth, type CliContext } from '../../runner/shared/context.js';
import { wrapMessage } from '../../runner/shared/text.js';
import { withGuess } from './guesses.js';

const EPILOGUE = `
Exit codes: 0 valid, 1 invalid, 2 unknown, 254 usage, 255 crash, 130 interrupted.
Start with \`faultline test\`, then open results/latest/report.html.
Each command describes its options with -h.`;

/** Sends the help and the usage errors of a command and its subcommands to the context, wrapped to its width. */
export function configureHelp(command: Command, context: CliContext): void {
  const width = textWidth(context.columns);
  command
    .exitOverride()
    .showSuggestionAfterError()
    .configureOutput({
      writeOut: (text) => context.out(text),
      writeErr: (text) => context.err(text),
      outputError: (text, write) => write(wrapMessage(withoutUrls(text), messageWidth(context))),
    })
    .configureHelp({
      subcommandTerm: (subcommand) => subcommand.name(),
      // Commander stops wrapping when fewer than 40 columns are left.
      boxWrap: (text) => wrapMessage(text, width),
      formatItem: (term, termWidth, text) => definition(term, termWidth, text, width).join('\n'),
    });
  const fail = command.error.bind(command);
  command.error = (message, options) => fail(withGuess(message, options?.code, command), options);
  if (command.parent === null) command.addHelpText('after', wrapMessage(EPILOGUE, width));
  for (const subcommand of command.commands) configureHelp(subcommand, context);
}

/** The parser quotes a misspelled option with its value, which may be the URL of a queue with its password. */
export function withoutUrls(text: string): string {
  return text.replace(/(?<=\b(?:rediss?|postgres(?:ql)?):\/\/).*(?=')/gi, '***');
}
