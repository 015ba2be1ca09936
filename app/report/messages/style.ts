/**
 * The look of a diagram, light and dark. Colors after Okabe and Ito, "Color Universal Design" (2008); what a color
 * tells, a shape, a width or a dash tells too. All rules are below `.fl-messages`, so that a page may hold the diagram.
 */
export const DIAGRAM_STYLE = [
  '.fl-messages{--paper:#fff;--panel:#f3f5f7;--ink:#1b1f24;--soft:#57606a;--grid:#e4e8ec;--rule:#b6bec7;--leader:#0072b2;--candidate:#8a5f00;--fault:#7a5ea8;--bad:#b3261e;--bad-fill:#fdeeec;--lost:#b83700;font:11px system-ui,-apple-system,"Segoe UI",sans-serif;print-color-adjust:exact;-webkit-print-color-adjust:exact}',
  '@media (prefers-color-scheme:dark){.fl-messages{--paper:#0d1117;--panel:#1a2029;--ink:#e6edf3;--soft:#9aa4af;--grid:#20262e;--rule:#4a535d;--leader:#56b4e9;--candidate:#e6b000;--fault:#b79be6;--bad:#ff8b80;--bad-fill:#3a1a19;--lost:#ff8a5c}}',
  '.fl-messages text{fill:var(--ink);paint-order:stroke;stroke:var(--paper);stroke-width:4px;stroke-linejoin:round}',
  '.fl-messages .paper{fill:var(--paper)}.fl-messages .head-line{stroke:var(--rule);fill:none}.fl-messages ' +
    '.name{font-size:14px;font-weight:600;text-anchor:middle}.fl-messages ' +
    '.state{font-size:10.5px;text-anchor:middle;fill:var(--soft)}',
  '.fl-messages .grid{stroke:var(--grid);fill:none}.fl-messages ' +
    '.tick{fill:var(--soft);font-size:10.5px;text-anchor:end;font-variant-numeric:tabular-nums}.fl-messages ' +
    '.tick.main{fill:var(--ink);font-weight:600}.fl-messages .break{stroke:var(--rule);fill:none;stroke-dasharray:1 ' +
    '3;stroke-width:1.5}.fl-messages .gap{fill:var(--soft);font-size:10px;font-style:italic;text-anchor:end}',
  '.fl-messages .life{stroke:var(--ink);fill:none;stroke-width:2}.fl-messages ' +
    '.life.leader{stroke:var(--leader);stroke-width:8}.fl-messages ' +
    '.life.candidate{fill:var(--paper);stroke:var(--candidate);stroke-width:1.6;stroke-dasharray:4 2}.fl-messages ' +
    '.life.paused{fill:url(#fl-paused);stroke:var(--ink);stroke-width:1}.fl-messages ' +
    '.life.stopped{stroke:var(--soft);stroke-width:1.5;stroke-dasharray:1 5}.fl-messages ' +
    '.stop{stroke:var(--ink);stroke-width:2.5;fill:none}.fl-messages ' +
    '.client{stroke:var(--rule);fill:none;stroke-width:1.5}',
  '.fl-messages .hatch{stroke:var(--ink);stroke-width:1.5}.fl-messages ' +
    '.cut-hatch{stroke:var(--fault);stroke-width:1.3;opacity:.45}.fl-messages ' +
    '.cut-off{fill:url(#fl-cut)}.fl-messages .partly-cut,.fl-messages .disturbed{fill:var(--fault);opacity:.09}',
  '.fl-messages .band{fill:var(--fault);opacity:.8}.fl-messages .edge{stroke:var(--fault);stroke-dasharray:6 ' +
    '4;fill:none}.fl-messages .fault text{fill:var(--fault)}.fl-messages .fault ' +
    '.strong{font-weight:600;font-size:11.5px}',
  '.fl-messages .arrow{outline:none}.fl-messages .arrow ' +
    '.line{stroke:var(--soft);stroke-width:1;fill:none}.fl-messages .arrow ' +
    '.tip{fill:var(--soft);stroke:none}.fl-messages .arrow ' +
    '.reach{stroke:transparent;stroke-width:11;fill:none}.fl-messages .arrow.carries ' +
    '.line{stroke:var(--ink);stroke-width:2}.fl-messages .arrow.carries .tip{fill:var(--ink)}.fl-messages ' +
    '.arrow.routine .line{stroke-dasharray:2 3}.fl-messages .arrow.lost .line{stroke:var(--lost);stroke-dasharray:5 ' +
    '3}.fl-messages .arrow .cross{stroke:var(--lost);stroke-width:2.2;fill:none}.fl-messages .arrow ' +
    '.open{fill:var(--paper);stroke:var(--soft)}',
  '.fl-messages .arrow.lit .line,.fl-messages .arrow:focus-visible ' +
    '.line{stroke:var(--leader);stroke-width:3}.fl-messages .arrow.lit .tip{fill:var(--leader)}.fl-messages ' +
    '.end{fill:none;stroke:var(--leader);stroke-width:2.5;visibility:hidden}.fl-messages .lit .end,.fl-messages ' +
    '.arrow:focus-visible .end{visibility:visible}',
  '.fl-messages .label{fill:var(--soft)}.fl-messages ' +
    '.label.carries{fill:var(--ink);font-weight:600;font-size:10.5px}.fl-messages ' +
    '.label.loss{fill:var(--lost);font-size:10.5px}.fl-messages ' +
    '.label.note{fill:var(--soft);font-size:10.5px;font-style:italic}.fl-messages ' +
    '.label.news{font-size:11.5px;font-weight:700}.fl-messages .label.lit{fill:var(--leader)}.fl-messages ' +
    '.point{fill:var(--paper);stroke:var(--soft);stroke-width:1.3}',
  '.fl-messages .operation path{fill:var(--panel);stroke:var(--soft);stroke-width:1.2}.fl-messages .operation.fail ' +
    'path{stroke-dasharray:5 3}.fl-messages .operation.unknown path,.fl-messages .operation.open ' +
    'path{stroke-dasharray:2 3}.fl-messages .operation.at-fault ' +
    'path{fill:var(--bad-fill);stroke:var(--bad);stroke-width:2.6}.fl-messages .operation ' +
    'text{stroke:none}.fl-messages .operation .index{fill:var(--soft);font-size:10.5px}.fl-messages ' +
    '.operation.at-fault .index{fill:var(--bad);font-weight:700}.fl-messages .operation.at-fault ' +
    '.call{font-weight:700}.fl-messages .operation.lit path{stroke-width:4}',
  '.fl-messages.crowded ' +
    '.arrow:not(.carries):not(.lost):not(.lit):not(:focus-visible){opacity:.6}.fl-messages.crowded ' +
    '.label.message:not(.carries):not(.lit){opacity:.85}',
  '.fl-messages .foot{fill:var(--soft)}',
].join('\n');
