/** Colors on white paper; s0 to s4 are those of lines that stand beside each other. */
const LIGHT =
  '--paper:#fff;--panel:#f6f8fa;--ink:#1b1f24;--soft:#57606a;--rule:#d0d7de;--link:#0550ae;--ok:#0072b2;--fail:#8a5f00;--unknown:#b83700;--open:#b83700;--bad:#b3261e;--good:#1a6e33;--warn:#7d5700;--pale:#c9d1d9;--phase:#dfe3e8;--leader:#cfe3d4;--fault:#dccff0;--killed:#1b1f24;--paused:#6e7781;--cutoff:#b79be6;--partly:#dccff0;--disturbed:#f2dfb3;--s0:#0072b2;--s1:#c23b00;--s2:#00805c;--s3:#a8467f;--s4:#8a6200';

/**
 * The page's style sheet, light and dark. Colors of outcomes after Okabe and Ito (2008), at a contrast of 4.5 to 1 or
 * more for text.
 */
export const PAGE_STYLE = `
:root{color-scheme:light dark;${LIGHT}}
@media (prefers-color-scheme:dark){:root{--paper:#0d1117;--panel:#161b22;--ink:#e6edf3;--soft:#9aa4af;--rule:#30363d;--link:#79b8ff;
--ok:#56b4e9;--fail:#e6b000;--unknown:#ff8a5c;--open:#ff8a5c;--bad:#ff8b80;--good:#6fd08c;--warn:#e8b84a;--pale:#30363d;
--phase:#2b323b;--leader:#23432d;--fault:#46356a;--killed:#e6edf3;--paused:#8b949e;--cutoff:#7a5ea8;--partly:#46356a;--disturbed:#5a4a1e;--s0:#56b4e9;--s1:#ff8a5c;--s2:#2fc795;--s3:#e79bc6;--s4:#e6b000}}
:root.on-paper{color-scheme:light;${LIGHT}}
*{box-sizing:border-box}
body{margin:0;background:var(--paper);color:var(--ink);font:15px/1.5 system-ui,-apple-system,"Segoe UI",sans-serif}
header,main,footer{max-width:1240px;margin:0 auto;padding:0 20px}
header{padding-top:22px}
a{color:var(--link)}
h1{font-size:1.5rem;margin:0 0 6px}h2{font-size:1.15rem;margin:34px 0 10px;padding-bottom:4px;border-bottom:1px solid var(--rule)}
h3{font-size:1rem;margin:18px 0 4px}h4{font-size:.95rem;font-weight:400;margin:0 0 4px}
h3 small{color:var(--soft);font-weight:400}
p{margin:4px 0 8px;max-width:88ch;overflow-wrap:anywhere}
.verdict{border:1px solid var(--rule);border-left:8px solid var(--warn);background:var(--panel);border-radius:6px;padding:14px 18px}
.verdict.valid{border-left-color:var(--good)}.verdict.invalid{border-left-color:var(--bad)}
.verdict p{max-width:125ch}.verdict h1{color:var(--warn)}.verdict.valid h1{color:var(--good)}.verdict.invalid h1{color:var(--bad)}
.meta,.note{color:var(--soft);font-size:.87rem}
.facts{display:grid;grid-template-columns:repeat(auto-fit,minmax(130px,1fr));gap:8px;margin-top:12px}
.facts div{border:1px solid var(--rule);border-radius:6px;padding:6px 12px}.facts b{display:block;font-size:1.15rem}.facts span{color:var(--soft);font-size:.83rem}
nav{margin:12px 0 0;display:flex;flex-wrap:wrap;gap:4px 16px;font-size:.92rem}
.mark{font-weight:600;white-space:nowrap}.mark.ok{color:var(--good)}.mark.failed,.mark.crashed{color:var(--bad)}.mark.unknown,.mark.open{color:var(--unknown)}.mark.fail{color:var(--fail)}
.mark.failed,.mark.crashed{text-transform:uppercase;letter-spacing:.03em}
.checker{border-bottom:1px solid var(--rule);padding-bottom:8px}.checker:last-child{border:0}
.anomaly{border:1px solid var(--rule);border-left:5px solid var(--bad);border-radius:6px;padding:12px 16px;margin:10px 0;background:var(--panel)}
.scroll{overflow-x:auto;max-width:100%}
table{border-collapse:collapse;font-size:.89rem;margin:8px 0}th,td{text-align:left;vertical-align:top;padding:4px 14px 4px 0;border-bottom:1px solid var(--rule)}
th{font-weight:600;color:var(--soft);white-space:nowrap}.n{text-align:right;font-variant-numeric:tabular-nums;white-space:nowrap}
td ul{margin:0;padding-left:16px}
code,pre{font-family:ui-monospace,"SFMono-Regular",Menlo,Consolas,monospace;font-size:.9em;overflow-wrap:anywhere}
pre{background:var(--panel);border:1px solid var(--rule);border-radius:6px;padding:10px 12px;white-space:pre-wrap;margin:4px 0 12px}
dl{display:grid;grid-template-columns:minmax(100px,max-content) 1fr;gap:3px 18px;font-size:.92rem}dt{color:var(--soft)}dd{margin:0;overflow-wrap:anywhere}
.pairs span{white-space:nowrap;margin-right:12px;color:var(--soft)}.pairs b{color:var(--ink);font-weight:600;white-space:normal;overflow-wrap:anywhere}
button,select,input{font:inherit;font-size:.88rem;color:var(--ink);background:var(--paper);border:1px solid var(--rule);border-radius:5px;padding:3px 9px}
button{cursor:pointer}button:hover{border-color:var(--soft)}
:focus-visible{outline:3px solid var(--link);outline-offset:2px}
.controls{display:flex;flex-wrap:wrap;gap:8px 12px;align-items:end;margin:8px 0}.controls label{font-size:.83rem;color:var(--soft);display:grid}.controls input{width:7em}.controls input[type=search]{width:16em}.controls .buttons{display:flex;gap:4px}
.stage{position:relative;border:1px solid var(--rule);border-radius:6px;overflow:hidden}
canvas{display:block;width:100%;touch-action:pan-y;cursor:grab}canvas.dragged{cursor:grabbing}#overview{border-bottom:1px solid var(--rule);cursor:ew-resize}
#timeline-canvas:focus-visible{outline-offset:-3px}
.chart-head{display:flex;flex-wrap:wrap;gap:2px 20px;align-items:baseline;padding:8px 8px 4px}.chart-head h3{margin:0;font-size:.9rem}.chart-head .key{margin:0}.chart-head label{font-size:.87rem;color:var(--soft)}.stage .chart-head{border-top:1px solid var(--rule)}
#tip{position:absolute;pointer-events:none;background:var(--ink);color:var(--paper);padding:6px 10px;border-radius:5px;font-size:.83rem;line-height:1.4;max-width:420px;white-space:pre-line;overflow-wrap:anywhere;z-index:2}
#tip[hidden]{display:none}
#said{white-space:pre-line;overflow-wrap:anywhere;margin:0}#said:not(:empty){position:sticky;bottom:8px;z-index:3;max-width:none;margin:8px 0;background:var(--panel);border:1px solid var(--rule);border-left:5px solid var(--link);border-radius:6px;padding:8px 14px;box-shadow:0 2px 10px rgb(0 0 0/.15);font-size:.92rem}.last-words{margin:0 0 8px;padding-left:18px;font-size:.87rem}tr.culprit td{font-weight:700}tr.culprit .mark.ok{color:var(--bad)}tr.culprit td:first-child{border-left:4px solid var(--bad);padding-left:8px}.links{max-width:none}
#events{height:420px;overflow:auto;border:1px solid var(--rule);border-radius:6px;font:12.5px/21px ui-monospace,"SFMono-Regular",Menlo,Consolas,monospace}
#events-space{position:relative}
.event{position:absolute;left:0;right:0;height:21px;display:grid;grid-template-columns:76px 210px minmax(0,1fr);gap:10px;padding-right:8px;border-left:4px solid transparent;white-space:nowrap}.event span{overflow:hidden;text-overflow:ellipsis}
.event span:first-child{text-align:right;color:var(--soft)}.event span:nth-child(2){color:var(--soft)}.event[data-operation]{cursor:pointer}.event:hover{background:var(--panel)}
.event.ok span:last-child{color:var(--ok)}.event.fail span:last-child{color:var(--fail)}.event.unknown span:last-child{color:var(--unknown)}.event.log span:last-child{color:var(--soft)}
.event.fault{background:var(--fault)}.event.leader{background:var(--leader)}.event.phase{background:var(--phase)}.event.fault span,.event.leader span,.event.phase span{color:var(--ink)!important}
.event.at-fault{border-left-color:var(--bad)}.event.at-fault span:last-child{font-weight:700}.event.chosen{outline:2px solid var(--ink);outline-offset:-2px}
.key{display:flex;flex-wrap:wrap;gap:4px 18px;font-size:.85rem;color:var(--soft);margin:6px 0}.key i{display:inline-block;width:22px;height:12px;vertical-align:-1px;margin-right:6px;border:1px solid var(--ok);background:var(--ok)}
.key i.fail{height:6px;border-color:var(--fail);background:var(--fail)}.key i.unknown{border-color:var(--unknown);background:repeating-linear-gradient(135deg,var(--unknown) 0 2px,transparent 2px 5px)}.key i.open{border-color:var(--open);background:transparent;border-right:0}
.key b.ok{color:var(--ok)}.key b.fail{color:var(--fail)}.key b.unknown{color:var(--unknown)}.key b.bad{color:var(--bad)}.key i.leads{height:4px;border:0;background:var(--good);vertical-align:1px}.key i.line{height:0;border:0;border-top:2px solid var(--ink);background:none;vertical-align:4px}.key i.dashed{border-top-style:dashed}.key i.dotted{border-top-style:dotted}.key i.line.ok{border-color:var(--ok)}.key i.line.fail{border-color:var(--fail)}.key i.line.unknown{border-color:var(--unknown)}
.key i.s0{border-color:var(--s0)}.key i.s1{border-color:var(--s1)}.key i.s2{border-color:var(--s2)}.key i.s3{border-color:var(--s3)}.key i.s4{border-color:var(--s4)}
.meanwhile{max-width:125ch}details.anomaly summary{cursor:pointer;overflow-wrap:anywhere}.repeat{margin-top:10px}.repeat code{background:var(--paper);border:1px solid var(--rule);border-radius:5px;padding:3px 8px}
.spacetime .during rect{fill:var(--fault);stroke:none}
.spacetime{display:block;margin:8px 0}.spacetime .rail{stroke:var(--rule);fill:none}.spacetime text{font:11px ui-monospace,Menlo,Consolas,monospace;fill:var(--ink)}.spacetime .who,.spacetime .index{fill:var(--soft)}
.spacetime path{stroke-width:1;fill:var(--paper);stroke:var(--soft)}.spacetime .bar:not(.fault){opacity:.72}.spacetime .fault path{stroke-width:2.6}
.spacetime .bar text{paint-order:stroke;stroke:var(--paper);stroke-width:3px}.spacetime .ok path{stroke:var(--ok)}.spacetime .fail path{stroke:var(--fail);stroke-dasharray:6 3}.spacetime .unknown path,.spacetime .open path{stroke:var(--unknown)}
footer{color:var(--soft);font-size:.85rem;padding-top:24px;padding-bottom:32px}
@media (max-width:640px){.event{grid-template-columns:58px 80px minmax(0,1fr);gap:6px}header,main,footer{padding-left:12px;padding-right:12px}dl{grid-template-columns:1fr}dt{margin-top:6px}}
@media print{.controls,nav,.jump,.copy,#timeline-keys,#events,#events-head,.chart-head label,#events-count{display:none}.stage,.spacetime,tr{break-inside:avoid}body{font-size:11pt}header,main,footer{max-width:none}}
`;
