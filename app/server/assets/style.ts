import { PAGE_STYLE } from '../../report/html/page/style.js';

/** The look of all pages: that of the report, and what only lists, trends and comparisons have. */
export const STYLE = `${PAGE_STYLE}${String.raw`
main{max-width:1560px;padding-top:14px;padding-bottom:48px}h1{overflow-wrap:anywhere}
.bar{max-width:1560px;display:flex;gap:24px;align-items:baseline;padding-top:12px;padding-bottom:10px;border-bottom:1px solid var(--rule)}
.bar nav{margin:0}.bar .name{font-weight:700;color:var(--ink);text-decoration:none;font-size:1.05rem}[aria-current]{font-weight:600;color:var(--ink);text-decoration-thickness:2px;text-underline-offset:5px}
.skip{position:absolute;left:-999px}.skip:focus{left:8px;top:8px;background:var(--paper);padding:6px 10px;z-index:3}
.unseen{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%);white-space:nowrap}
.state{display:inline-flex;align-items:center;gap:6px;font-weight:600;white-space:nowrap;color:var(--soft)}
.state svg{flex:none}.state path{fill:none;stroke:currentColor;stroke-width:2;stroke-linecap:round;stroke-linejoin:round}
.state.valid{color:var(--good)}.state.invalid{color:var(--bad)}.state.stuck{color:var(--warn)}.state.unknown{color:var(--unknown)}.state.running{color:var(--link)}
.box{width:24px;height:24px;justify-content:center;border:1px solid currentColor;border-radius:4px;vertical-align:middle}.box.invalid,.box.stuck{background:currentColor}.box.invalid path,.box.stuck path{stroke:var(--paper)}
.controls select,.controls input[type=search],.controls button{height:31px}.controls select{max-width:15em}.controls input[type=search]{width:15em}.controls button,.controls a{margin-bottom:1px}
#filters{margin:6px 0 10px}#filters a{font-size:.88rem;padding:4px 0}
.runs{width:100%;margin:4px 0}.runs{font-size:.86rem}.runs th,.runs td{padding:4px 10px 4px 0;white-space:nowrap}.runs .wraps{white-space:normal;min-width:11em}
.runs th a{color:inherit;text-decoration:none}.runs th a:hover,.runs th[aria-sort] a{color:var(--ink);text-decoration:underline}.runs tbody tr:hover{background:var(--panel)}.runs tr:has(+.why) td{border-bottom:0}.runs .why td{color:var(--soft);max-width:0;overflow:hidden;text-overflow:ellipsis;padding-top:0}
.runs input{width:18px;height:18px;margin:2px 4px;vertical-align:middle}
.pages{gap:16px;align-items:baseline}
.choice{position:sticky;bottom:0;background:var(--paper);border-top:1px solid var(--rule);padding:9px 0;display:flex;gap:12px;align-items:center;flex-wrap:wrap}
.damaged{margin-top:14px}.damaged li{overflow-wrap:anywhere}summary{cursor:pointer;padding:3px 0}
.links{gap:6px 16px;align-items:center;margin:12px 0}.links .main{background:var(--link);color:var(--paper);text-decoration:none;border-radius:5px;padding:5px 14px;font-weight:600}
.verdict h2{margin:0 0 6px;border:0;padding:0}.verdict p:last-child{margin-bottom:0}.verdict{margin:8px 0}
.command{display:flex;gap:8px;align-items:start;max-width:110ch}.command pre{flex:1;margin:2px 0 8px;min-width:0}.command .copy{margin-top:8px}
.finding{border-bottom:1px solid var(--rule);padding:3px 0}.finding:last-child{border:0}.finding p{max-width:none}.finding ul{margin:2px 0 8px;padding-left:20px}.finding li{overflow-wrap:anywhere;max-width:120ch}
.pair{display:grid;grid-template-columns:repeat(2,minmax(0,1fr));gap:4px 32px}.figures{display:grid;grid-template-columns:repeat(auto-fit,minmax(165px,1fr));gap:4px 28px}.figures h3{margin:10px 0 4px;color:var(--soft);font-size:.88rem}
.charts{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,460px),1fr));gap:12px 24px}.charts img{width:100%;height:auto;display:block}
.plain{list-style:none;padding:0;margin:4px 0}.plain li{padding:1px 0;overflow-wrap:anywhere}
.chart-small{margin:0}.chart-small svg{width:100%;max-width:560px;height:auto;display:block}.chart-small figcaption{font-size:.83rem;color:var(--soft);margin-top:2px}.chart-small b{color:var(--ink)}
.axis{stroke:var(--rule);fill:none}.line{fill:none;stroke:var(--ok);stroke-width:1.8;stroke-linejoin:round}.chart-small circle{fill:var(--ok)}
.series{border-top:1px solid var(--rule);margin-top:26px}.series h2{border:0;margin:14px 0 0;overflow-wrap:anywhere}
.strip{list-style:none;display:flex;flex-wrap:wrap;gap:8px 10px;padding:0;margin:8px 0}.strip li{display:grid;gap:2px;align-content:start}.marks{display:flex;flex-wrap:wrap;gap:3px}.night{font-size:.78rem;color:var(--soft);font-variant-numeric:tabular-nums}
.flaky,.broken{border-left:5px solid var(--warn);background:var(--panel);padding:7px 12px;border-radius:4px;max-width:none}.revision{display:inline-flex;align-items:center;gap:3px;margin-right:12px}.broken{border-left-color:var(--bad)}.flaky>b,.broken>b{color:var(--warn);text-transform:uppercase;letter-spacing:.03em;font-size:.88em;margin-right:6px}.broken>b{color:var(--bad)}
.compared{width:100%;table-layout:fixed;min-width:620px}.compared th[scope=row]{white-space:normal;overflow-wrap:anywhere}.compared td{overflow-wrap:anywhere}.compared .differs td,.compared .differs th{color:var(--ink)}.compared th:first-child{width:22%}.compared th:nth-child(4){width:6em}.compared td:nth-child(4){font-variant-numeric:tabular-nums}
@media (max-width:900px){.pair{grid-template-columns:minmax(0,1fr)}}
@media (max-width:640px){.charts a{overflow-x:auto}.charts img{min-width:620px}.compared{min-width:0;font-size:.82rem}.compared th:first-child{width:34%}.compared th,.compared td{padding-right:8px}.compared th:nth-child(4){width:4.6em}}
@media print{.choice,.skip,.copy{display:none}.scroll{overflow:visible}main,.bar{max-width:none}}
`}`;
