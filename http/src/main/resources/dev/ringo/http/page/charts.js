// Charts of the request rate and latency in the last hour.

import { Outdated } from './components.js';
import { counted, millis, short, time } from './format.js';
import { html, useEffect, useRef } from './preact.js';
import UPlot from './uplot.js';

const MIN_RANGE_SECONDS = 600;

/** For each interval, sums the nodes' puts and gets and takes the maximum of their latencies. */
function seriesOf(nodes) {
  const reports = nodes.filter((node) => node.ok);
  if (reports.length === 0) return null;
  const { end, seconds, puts: { length } } = reports[0];
  const join = (name, fold) => Array.from({ length }, (_, i) => reports.map((node) => node[name][i]).reduce(fold, 0));
  const sum = (one, other) => one + other;
  const rate = (name) => join(name, sum).map((number) => number / seconds);
  const slower = (one, other) => Math.max(one, other);
  const slowest = (name) => join(name, slower).map((latency) => latency || null);
  return {
    times: Array.from({ length }, (_, i) => end - (length - i - 1) * seconds),
    rates: [rate('puts'), rate('gets')],
    latencies: [slowest('put_p99'), slowest('get_p99')],
    errors: join('errors', sum).reduce(sum),
  };
}

const clock = (seconds) => time(new Date(seconds * 1000)).slice(-8);

const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

function optionsOf(format, width) {
  const axis = { stroke: colour('--dim'), grid: { stroke: colour('--line'), width: 1 }, ticks: { show: false }, font: '12px Inter, system-ui, sans-serif' };
  // After the range has shrunk, the pointer's index may be past the end, where there is no value.
  const value = (_, number) => (Number.isFinite(number) ? format(number) : '–');
  const line = (label, name) => ({ label, stroke: colour(name), width: 1.75, points: { show: false }, value });
  return {
    width,
    height: 180,
    cursor: { y: false, drag: { setScale: false } },
    // When the pointer is outside the chart, the legend shows the latest values.
    hooks: { setCursor: [(plot) => { if (plot.cursor.idx === null) plot.setLegend({ idx: plot.data[0].length - 1 }, false); }] },
    scales: { y: { range: (_, low, high) => [0, Math.max(1, high * 1.1)] } },
    axes: [{ ...axis, values: (_, times) => times.map((at) => clock(at).slice(0, 5)) }, { ...axis, size: 64, values: (_, numbers) => numbers.map(format) }],
    series: [{ label: 'Time', value: (_, at) => (at ? clock(at) : '–') }, line('Puts', '--accent'), line('Gets', '--second')],
  };
}

function Chart({ title, format, times, lines }) {
  const container = useRef();
  const plot = useRef();
  useEffect(() => {
    const draw = () => {
      plot.current?.destroy();
      plot.current = new UPlot(optionsOf(format, container.current.clientWidth), plot.current?.data ?? [[], [], []], container.current);
    };
    const size = new ResizeObserver(() => plot.current?.setSize({ width: container.current.clientWidth, height: 180 }));
    const dark = matchMedia('(prefers-color-scheme: dark)');
    draw();
    size.observe(container.current);
    dark.addEventListener('change', draw);
    return () => {
      size.disconnect();
      dark.removeEventListener('change', draw);
      plot.current.destroy();
    };
  }, []);
  useEffect(() => plot.current.setData([times, ...lines]), [times[0], times.at(-1)]);
  return html`<figure><figcaption>${title}</figcaption><div ref=${container} /></figure>`;
}

export function Charts({ nodes = [], error }) {
  const all = seriesOf(nodes);
  const failure = html`<${Outdated} what="The charts are" error=${error} />`;
  if (!all) return failure;
  // A cluster that is younger than an hour has no line before its first request.
  const busy = all.rates[0].findIndex((_, i) => all.rates.some((rates) => rates[i] > 0));
  const from = Math.max(0, Math.min(busy < 0 ? 0 : busy - 1, all.times.length - MIN_RANGE_SECONDS / (all.times[1] - all.times[0])));
  const times = all.times.slice(from);
  const trim = (lines) => lines.map((line) => line.slice(from));
  return html`
    <section aria-labelledby="load">
      <h2 id="load">The last hour <small>${all.errors > 0 && counted(all.errors, 'failed request')}</small></h2>
      ${failure}
      <div class="charts">
        <${Chart} title="Requests per second" format=${short} times=${times} lines=${trim(all.rates)} />
        <${Chart} title="p99 latency" format=${millis} times=${times} lines=${trim(all.latencies)} />
      </div>
    </section>`;
}
