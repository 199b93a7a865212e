/// The CSS of all pages, for light mode, dark mode and A4 printing. The minimum contrast is 4.5:1 for text and 3:1 for
/// shapes.
package enum PageStylesheet {
    package static let text = """
        :root{color-scheme:light dark;--bg:#f6f7f9;--card:#fff;--ink:#16202c;--soft:#4d5b6b;--line:#d5dbe3;--grid:#e6eaf0;
        --accent:#0b5fbd;--good:#0d6b3c;--goodbg:#e2f4ea;--bad:#b3211a;--badbg:#fde9e7;--warn:#8a5200;--warnbg:#fdf0d8;
        --drain:#b86e00;--service:#1c6fd1;--return:#0b7d74;--reboot:#7a3fb0;--verify:#3a4f9e;--recovery:#7f9a2a;--band:#eef2f7;--area:#cfe1f7;--hatch:#9aa6b4}
        @media screen and (prefers-color-scheme:dark){:root{--bg:#10151c;--card:#18202a;--ink:#e9eef4;--soft:#a9b6c4;--line:#33404f;
        --grid:#26313e;--accent:#7db7ff;--good:#6fd79f;--goodbg:#143324;--bad:#ff9a92;--badbg:#43201e;--warn:#f3bf6a;
        --warnbg:#3d2e12;--drain:#e0973a;--service:#5aa2f5;--return:#3fbfb3;--reboot:#b98be8;--verify:#8fa3f0;--recovery:#b5cf5a;--band:#1f2833;--area:#22405f;--hatch:#6b7887}}
        *{box-sizing:border-box}
        html{font:16px/1.5 system-ui,-apple-system,"Segoe UI",Roboto,"Noto Sans","Noto Sans KR","Noto Sans CJK KR",
        "Apple SD Gothic Neo","Malgun Gothic",sans-serif;-webkit-text-size-adjust:100%}
        :lang(ko){word-break:keep-all}
        body{margin:0;background:var(--bg);color:var(--ink)}
        .skip{position:absolute;left:-999px}.skip:focus{left:1rem;top:1rem;background:var(--card);padding:.5rem 1rem;z-index:1}
        a{color:var(--accent)}:focus-visible{outline:3px solid var(--accent);outline-offset:2px;border-radius:4px}
        header,main,footer{max-width:66rem;margin:0 auto;padding:0 1.5rem}
        header{padding-top:2.5rem}main{padding-bottom:1rem}
        h1{font-size:2rem;line-height:1.2;margin:0 0 .35rem;letter-spacing:-.01em}
        h2{font-size:1.3rem;margin:2.6rem 0 .8rem;line-height:1.3}h3{font-size:1.02rem;margin:1.6rem 0 .4rem}
        p{margin:.35rem 0}.soft{color:var(--soft)}.small{font-size:.875rem}
        .tiles{display:grid;grid-template-columns:repeat(4,1fr);gap:1rem;margin:1.6rem 0 0;padding:0;list-style:none}
        .tile,.card{background:var(--card);border:1px solid var(--line);border-radius:14px;padding:1.1rem 1.2rem}
        .tile .name{font-size:.875rem;color:var(--soft)}
        .tile .value{display:block;font-size:1.75rem;font-weight:650;line-height:1.25;letter-spacing:-.02em;
        font-variant-numeric:tabular-nums;margin:.15rem 0}
        .tile .note{font-size:.84rem;color:var(--soft)}
        .card{margin:.8rem 0}.card>h3:first-child{margin-top:0}
        .good{color:var(--good)}.bad{color:var(--bad)}.sub{display:block;font-size:.78rem;font-weight:400;color:var(--soft)}.warn{color:var(--warn)}
        .badge{display:inline-block;border-radius:99px;padding:.1rem .7rem;font-size:.84rem;font-weight:600;white-space:nowrap}
        .badge.good{background:var(--goodbg)}.badge.bad{background:var(--badbg)}.badge.warn{background:var(--warnbg)}.badge.plain{background:var(--band)}
        .scroll{overflow-x:auto;position:relative}table{border-collapse:collapse;width:100%;font-size:.9rem}
        caption{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%);white-space:nowrap}
        th,td{padding:.5rem .6rem;border-bottom:1px solid var(--line);text-align:right;vertical-align:top;
        font-variant-numeric:tabular-nums;white-space:nowrap}
        th:first-child,td:first-child{padding-left:0}th:last-child,td:last-child{padding-right:0}
        thead th{color:var(--soft);font-weight:600;font-size:.82rem;vertical-align:bottom}
        tbody th{font-weight:600}th.l,td.l{text-align:left}tbody th.l{white-space:normal;overflow-wrap:anywhere;min-width:8rem}thead th::first-letter{text-transform:uppercase}thead th,td.wrap{white-space:normal}td.wrap{overflow-wrap:anywhere;min-width:8rem}data{white-space:nowrap}tbody tr:last-child>*{border-bottom:0}
        svg{display:block;width:100%;height:auto;min-width:44rem}svg.bar{min-width:7rem;width:9rem;display:inline-block}
        svg text{fill:var(--soft);font-size:12px;font-family:inherit}svg text.ink{fill:var(--ink)}
        .end{text-anchor:end}.mid{text-anchor:middle}
        .grid{stroke:var(--grid)}.axis{stroke:var(--line)}.band{fill:var(--band)}
        .drain{fill:var(--drain)}.service{fill:var(--service)}.return{fill:var(--return)}
        .reboot{fill:var(--reboot)}.verify{fill:var(--verify)}.recovery{fill:var(--recovery)}
        .area{fill:var(--area)}.healthy{fill:none;stroke:var(--accent);stroke-width:2}
        .keep{fill:none;stroke:var(--warn);stroke-width:2;stroke-dasharray:6 4}
        .down{fill:var(--bad);opacity:.85}.below{fill:var(--drain);opacity:.85}.gap{fill:var(--hatch);opacity:.28}
        .ideal{stroke:var(--hatch);stroke-dasharray:3 4}.left{fill:none;stroke:var(--accent);stroke-width:2.5}
        .track{fill:var(--grid)}.spent{fill:var(--accent)}.over{fill:var(--bad)}.mean{fill:var(--service)}
        .longest{stroke:var(--soft);stroke-width:1.5}
        .sites :is(td,time){white-space:normal}.sites .sub{overflow-wrap:anywhere;min-width:7rem}
        .legend{display:flex;flex-wrap:wrap;gap:.3rem 1.2rem;list-style:none;margin:.5rem 0 0;padding:0;font-size:.84rem;
        color:var(--soft)}.legend svg{display:inline-block;width:18px;min-width:18px;height:10px;margin-right:.4rem}
        dl{display:grid;grid-template-columns:minmax(9rem,14rem) 1fr;gap:.35rem 1.2rem;font-size:.9rem;margin:.6rem 0}
        .items{display:grid;gap:.3rem;overflow-wrap:anywhere}dt{font-weight:600}dd{margin:0;color:var(--soft)}
        footer{color:var(--soft);font-size:.84rem;padding-bottom:3rem}
        @media (max-width:52rem){.tiles{grid-template-columns:repeat(2,1fr)}h1{font-size:1.6rem}}
        @media (max-width:30rem){.tiles{grid-template-columns:1fr}header,main,footer{padding-left:1rem;padding-right:1rem}}
        .scroll{background:linear-gradient(90deg,var(--card) 30%,transparent) 0 0/3rem 100% no-repeat local,
        linear-gradient(270deg,var(--card) 30%,transparent) 100% 0/3rem 100% no-repeat local,
        linear-gradient(90deg,var(--hatch),transparent) 0 0/.7rem 100% no-repeat scroll,
        linear-gradient(270deg,var(--hatch),transparent) 100% 0/.7rem 100% no-repeat scroll,var(--card)}
        .verdict{font-size:1.1rem;margin-top:1.4rem}h3+.card{margin-top:.4rem}.tile .value .soft{font-weight:400}
        \(report)
        @media print{@page{size:A4;margin:14mm 14mm 16mm;@bottom-right{content:counter(page) " / " counter(pages);font:9pt sans-serif;color:#4d5b6b}}
        body{background:#fff}*{-webkit-print-color-adjust:exact;print-color-adjust:exact}html{font-size:10.5pt}.skip{display:none}
        header,main,footer{max-width:none;padding:0 1px}header{padding-top:0}
        .tiles{grid-template-columns:repeat(4,1fr);gap:.6rem}.tile{padding:.7rem .8rem}.tile .value{font-size:1.3rem}
        svg{min-width:0}svg.bar{display:block;min-width:0;width:4.4rem;margin:.3rem 0 .2rem auto}
        table{font-size:.74rem}th,td{padding:.3rem .26rem}tbody th.l,td.wrap{min-width:5rem}.scroll{overflow:visible;background:none}
        tr,.tile,figure{break-inside:avoid}.card{border:0;padding:0}.tile{border:1px solid var(--line)}
        h2,h3,thead{break-after:avoid}tbody tr:nth-child(-n+2){break-before:avoid}tbody tr:last-child{break-before:avoid}
        h2{margin-top:1.1rem}thead{display:table-header-group}}
        \(printedReport)
        """

    /// The availability report. On a phone, each row of a table for the customer becomes a list.
    private static let report = """
        .whole,time,.mark{white-space:nowrap}.long{display:inline-block}
        .customer .verdict{font-size:1.02rem}.customer .verdict p:first-child{font-size:1.15rem;font-weight:600}
        .customer .tiles{margin-top:1rem}.customer .tile .sub{font-size:.82rem}.customer h2{margin-top:2rem}
        .customer td.l,.appendix td.l,.customer .sub,.appendix .sub{white-space:normal}
        .customer tbody th.l,.appendix tbody th.l{overflow-wrap:normal;min-width:0}
        .customer td.l>div,.appendix td.l>div{overflow-wrap:break-word;max-width:26rem}
        .customer figure,.appendix figure{margin-left:0;margin-right:0}
        .calendar{table-layout:fixed;border-collapse:separate;border-spacing:3px}
        table.calendar th{text-align:left;border:0;padding:0 .5rem}
        table.calendar td{text-align:left;white-space:normal;border:0;border-radius:6px;padding:.3rem .5rem;height:3.3rem;font-size:.84rem}
        .calendar time{display:block;font-weight:600;color:var(--ink)}
        .calendar .good{background:var(--goodbg)}.calendar .bad{background:var(--badbg);font-weight:600}
        .calendar .warn{background:var(--warnbg)}.calendar .plain{background:var(--band);color:var(--soft)}
        .evidence .tiles{display:none}.evidence h3{margin-top:1.4rem}.evidence h3 .sub{font-weight:400}
        .request dd{color:inherit}.request .signatures{display:flex;gap:1rem;margin-top:3rem}.request td.l>div{max-width:none}
        .request .signatures span{flex:1;border-top:1px solid var(--soft)}.request :is(li,dd,p,code){overflow-wrap:anywhere}
        .signatures{display:none}.part{border-top:2px solid var(--line);padding-top:2rem;font-size:1.6rem}
        .appendix table{font-size:.82rem}.appendix th,.appendix td{padding-left:.4rem;padding-right:.4rem}
        @media screen and (max-width:44rem){.customer .tiles{grid-template-columns:1fr 1fr;gap:.6rem}
        .customer .tile,.customer .card{padding:.8rem}.customer .tile .value{font-size:1.2rem}.customer .tile .value data{white-space:normal}
        .customer .scroll{background:var(--card)}.customer .scroll thead{display:none}
        .customer .scroll :is(table,tbody,tr,th){display:block}
        .customer .scroll tr+tr{border-top:1px solid var(--line);margin-top:.6rem;padding-top:.6rem}
        .customer .scroll :is(th,td){border:0;padding:.15rem 0;text-align:left}
        .customer .scroll td{display:grid;grid-template-columns:5.6rem minmax(0,1fr);gap:.4rem}
        .customer .scroll td::before{content:attr(data-label);color:var(--soft)}
        .customer figure.card{padding:.4rem}.calendar{border-spacing:2px}table.calendar th{padding:0 .15rem;font-size:.7rem}
        table.calendar td{padding:.2rem .15rem;font-size:.66rem}.calendar data{display:block;white-space:normal}
        .appendix td.l>div:has(.sub){min-width:11rem}
        :is(.customer,.appendix) dl{grid-template-columns:1fr;gap:0}:is(.customer,.appendix) dd{margin-bottom:.5rem}}
        """

    private static let printedReport = """
        @media print{.appendix{break-before:page}.part{border:0;padding:0;margin:0;font-size:1.4rem}
        header:has(+main>.customer) h1{font-size:1.6rem}.customer h2{font-size:1.15rem;margin:1.4rem 0 .3rem}
        .customer .verdict{font-size:.92rem;margin-top:1.2rem}.customer .verdict p:first-child{font-size:1rem}
        .customer .tile{padding:.55rem .65rem;border-radius:8px}.customer .tile .name{font-size:.76rem}
        .customer .tile .value{font-size:1.2rem}.customer .tile .sub,.customer .sub{font-size:.68rem}
        .customer section .card{margin-top:.3rem}.customer table,.customer thead th{font-size:.8rem}
        .customer .scroll :is(th,td){padding-right:.6rem}.customer .scroll tr>:last-child{padding-right:0}.customer .badge{font-size:.74rem;padding:.05rem .5rem}
        .customer section{break-inside:avoid}table.calendar td{height:2.3rem;font-size:.74rem;line-height:1.25;padding:.15rem .35rem}
        .customer dl{font-size:.76rem;grid-template-columns:7rem 1fr;gap:.15rem 1rem}.customer .legend{font-size:.72rem}
        .evidence section{break-inside:auto}.evidence :is(table,thead th){font-size:.72rem}.evidence h3{font-size:.85rem;break-after:avoid}
        .request{font-size:.85rem}.request h2{font-size:1.05rem;margin:1.1rem 0 .2rem}.request :is(p,ul,dl,.card){margin:.25rem 0}
        .request .signatures{margin-top:4rem}.request :is(dl,.card){break-inside:avoid}
        .request dl{font-size:.85rem;grid-template-columns:9rem 1fr}.request .scroll :is(th,td){padding-top:.12rem;padding-bottom:.12rem}
        .signatures{display:flex;gap:2rem;margin-top:3rem;break-inside:avoid;break-before:avoid;font-size:.76rem;color:var(--soft)}
        .signatures span{flex:1;border-top:1px solid var(--soft);padding-top:.2rem}
        .appendix table,.appendix thead th{font-size:.66rem}.appendix .sub,.appendix .badge{font-size:.62rem}
        .appendix th,.appendix td{padding-left:.22rem;padding-right:.22rem}
        .appendix table:has(th:nth-child(10)) data{white-space:normal}}
        """
}
