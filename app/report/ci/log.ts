/** How a CI service folds the output of one run in its log. Both give whole lines. */
export interface CiLog {
  /** Opens a section; `number` tells it from the others of this log. */
  begin(title: string, number: number): string;
  end(number: number): string;
}

/** No CI service: a line on top of each run. */
export const plainLog: CiLog = {
  begin: (title) => `\n${title}\n`,
  end: () => '',
};
