/** The Hub screen for operators: a health summary and charts on a shared time axis. */

import { signal } from '@preact/signals';
import type { JSX, RenderableProps } from 'preact';
import { useEffect } from 'preact/hooks';
import { type HubNode, type HubOverview, SAMPLE_INTERVAL_MS, MAX_SAMPLES } from '../../../core/model/protocol/web-api';
import { formatEntryCount, formatNumber, formatCount, sumCounts, formatTime, Link } from '../common/components';
import * as state from '../state/state';
import { PeopleSection } from './people';

const REFRESH_MS = 15_000;
/** The maximum number of alerts to show. Any further alerts are usually redundant. */
const MAX_ALERTS = 6;

/* Health summary. */

function summarizeHealth({ nodes, head, problems, database }: HubOverview): readonly [heading: string, more: string] {
  if (nodes.length === 1) {
    const storageNote = database === undefined ? '' : ` Entries are stored in ${database}.`;
    return [
      problems.length === 0 ? 'The hub is healthy' : 'The hub needs attention',
      `The latest entry is #${head}.${storageNote}`,
    ];
  }

  const listNodeNames = (nodeState: HubNode['state']): readonly string[] =>
    nodes.filter((node) => node.state === nodeState).map(({ name }) => name);
  const [leader] = listNodeNames('leads');
  const offline = listNodeNames('away');
  const lagging = listNodeNames('behind');
  if (leader === undefined) {
    const unreachableNote = offline.length === 0 ? '' : ` Unreachable: ${offline.join(', ')}.`;
    return [
      'No leader: sharing is paused',
      `Reads still work. Projects queue new entries until a leader is elected.${unreachableNote}`,
    ];
  }

  const tolerableFailures = Math.floor((nodes.length - 1) / 2) - offline.length;
  if (offline.length > 0) {
    const consequence = tolerableFailures > 0 ? 'Sharing still works.' : 'If another node fails, sharing will stop.';
    return [
      `${nodes.length - offline.length} of ${nodes.length} nodes online, ${leader} is the leader`,
      `${offline.join(' and ')} ${offline.length === 1 ? 'is' : 'are'} offline. ${consequence}`,
    ];
  }

  if (lagging.length > 0) {
    return [
      `${nodes.length - lagging.length} of ${nodes.length} nodes in sync, ${leader} is the leader`,
      `${lagging.join(' and ')} ${lagging.length === 1 ? 'is' : 'are'} behind.`,
    ];
  }

  return [
    `${nodes.length} nodes in sync at #${head}, ${leader} is the leader`,
    `The cluster can tolerate ${formatCount(tolerableFailures, 'node failure')}.`,
  ];
}

const GIB = 1024 ** 3;
const formatGibibytes = (bytes: number): string =>
  `${bytes < 10 * GIB ? (bytes / GIB).toFixed(1) : formatNumber(Math.round(bytes / GIB))} GiB`;

/** Alerts for this node and its peers, each with a suggested fix. */
function listAlerts({ nodes, problems }: HubOverview): readonly (readonly [subject: string, text: string])[] {
  const alerts = problems.map((text): readonly [string, string] => ['', text]);
  for (const { name, why, free_bytes: freeBytes = Infinity } of nodes) {
    // A node whose disk is already full is among the problems.
    if (nodes.length === 1 || freeBytes >= GIB || why !== undefined) continue;
    const remedy = 'Free up space: this node stops accepting entries when its disk is full.';
    alerts.push([`${name} is low on disk space.`, `${formatGibibytes(freeBytes)} free. ${remedy}`]);
  }
  return alerts.slice(0, MAX_ALERTS);
}

/* Charts. All rows have the same time axis. */

/** The index of the sample under the pointer, counting back from the newest. */
const hoveredSample = signal<number | undefined>(undefined);

function onPointerMove(event: PointerEvent): void {
  const chartBounds = (event.target as Element).closest('td')?.querySelector('svg')?.getBoundingClientRect();
  const index = chartBounds && Math.round(((chartBounds.right - event.clientX) / chartBounds.width) * MAX_SAMPLES);
  hoveredSample.value = index && Math.min(MAX_SAMPLES - 1, Math.max(0, index));
}

/** A column segment: its color and vertical extent, from 0 (bottom) to 1 (top). */
type ColumnSegment = readonly [color: string, from: number, to: number];

interface ChartProps {
  readonly label: string;
  readonly height: number;
  /** One column per sample, oldest first. */
  readonly columns: readonly (readonly ColumnSegment[])[];
}

const Chart = ({ label, height, columns }: ChartProps): JSX.Element => (
  <svg
    class="chart"
    viewBox={`0 0 ${MAX_SAMPLES} 1`}
    preserveAspectRatio="none"
    role="img"
    aria-label={label}
    height={height}
  >
    {columns.map((parts, index) =>
      parts.map(([color, from, to]) => (
        <rect
          key={color}
          class={color}
          x={MAX_SAMPLES - columns.length + index}
          y={1 - to}
          width={1}
          height={to - from}
        />
      )),
    )}
    {hoveredSample.value === undefined ? null : <path d={`M${MAX_SAMPLES - hoveredSample.value} 0V1`} />}
  </svg>
);

const NODE_STATES = { leads: 'leader', follows: 'in sync', behind: 'behind', away: 'offline' };
const toPercent = (samples: number): string => `${(100 * samples) / MAX_SAMPLES}%`;

function Lane({ node: { lane, name, state } }: { readonly node: HubNode }): JSX.Element {
  // A lane has one letter per sample, and `-` means offline. Find the most recent outage that has already ended, which
  // is the last run of dashes between two letters, as in `ff---f`.
  const outage = [...lane.matchAll(/[^-](-+)(?=[^-])/g)].at(-1);
  const outageEnd = outage === undefined ? 0 : MAX_SAMPLES - lane.length + outage.index + outage[0].length;

  // Draw a thicker line for periods when the node was the leader.
  const columns = Array.from(lane, (letter): readonly ColumnSegment[] => {
    if (letter === '-') return [];
    return letter === 'l' ? [['l', 0.32, 0.68]] : [[letter, 0.44, 0.56]];
  });
  return (
    <div class="lane">
      <Chart height={22} label={`${name}: ${NODE_STATES[state]}`} columns={columns} />
      {outage?.[1] === undefined ? null : (
        <span
          style={
            outageEnd < MAX_SAMPLES / 2 ? { left: toPercent(outageEnd) } : { right: toPercent(MAX_SAMPLES - outageEnd) }
          }
        >
          offline for {formatCount(Math.ceil((outage[1].length * SAMPLE_INTERVAL_MS) / 60_000), 'minute')}
        </span>
      )}
    </div>
  );
}

/** Gridline labels for the logarithmic latency scale. */
const LATENCY_LABELS = ['1 s', '100', '10', '1 ms'];
const toLatencyHeight = (ms: number): number => Math.min(1, Math.max(0.04, Math.log10(ms) / 3));

function toLatencySegments(latencies: readonly [median: number, p99: number] | null): readonly ColumnSegment[] {
  if (latencies === null) return [];
  const [median, p99] = latencies;
  return [
    ['f', 0, toLatencyHeight(p99)],
    ['l', 0, toLatencyHeight(median)],
  ];
}

function CountChart({ counts, label }: { readonly counts: readonly number[]; readonly label: string }): JSX.Element {
  const max = Math.max(4, ...counts);
  return <Chart height={20} label={label} columns={counts.map((count) => [['l', 0, count / max]])} />;
}

/* Text descriptions of the metrics. */

const formatMs = (ms: number): string => `${ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms`;

function describeNode({ state, behind, free_bytes, write_ms, network_ms }: HubNode, isSingleNode: boolean): string {
  if (state === 'away') return 'Not responding';
  const status = {
    leads: isSingleNode ? '' : 'Leader',
    follows: 'in sync',
    behind: behind === 0 ? 'behind' : `${formatEntryCount(behind)} behind`,
  };
  const details = [
    status[state],
    free_bytes === undefined ? '' : `${formatGibibytes(free_bytes)} free`,
    write_ms === undefined ? '' : `disk write ${formatMs(write_ms)}`,
    network_ms === undefined ? '' : `network ${formatMs(network_ms)}`,
  ];
  const text = details.filter((detail) => detail !== '').join(', ');
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

const describeLatency = (latencies: readonly [number, number] | null | undefined): string =>
  latencies ? `Median ${formatMs(latencies[0])}, p99 ${formatMs(latencies[1])}` : 'No writes';

const AXIS_TICK_COUNT = 6;

const Row = ({
  name,
  description,
  children,
}: RenderableProps<{ readonly name: string; readonly description: string }>): JSX.Element => (
  <tr>
    <th scope="row">
      {name}
      <small>{description}</small>
    </th>
    <td>{children}</td>
  </tr>
);

function Charts({ overview }: { readonly overview: HubOverview }): JSX.Element {
  const { nodes, at, publish, shared, listening } = overview;
  const endMs = Date.parse(at);
  const hoveredIndex = hoveredSample.value;
  const getHovered = <T,>(values: readonly T[]): T | undefined =>
    hoveredIndex === undefined ? undefined : values.at(-1 - hoveredIndex);
  const latencies = hoveredIndex === undefined ? publish.findLast((sample) => sample !== null) : getHovered(publish);
  const period = hoveredIndex === undefined ? 'in the last hour' : `in ${SAMPLE_INTERVAL_MS / 1_000} seconds`;
  const connectionCount = getHovered(listening) ?? listening.at(-1) ?? 0;

  return (
    <table class="charts" onPointerMove={onPointerMove} onPointerLeave={() => (hoveredSample.value = undefined)}>
      <thead>
        <tr>
          <th scope="col">
            {hoveredIndex === undefined ? 'Last hour' : formatTime(endMs - hoveredIndex * SAMPLE_INTERVAL_MS)}
          </th>
          <th scope="col">
            <span class="unseen">Over time</span>
            <div class="axis">
              {Array.from({ length: AXIS_TICK_COUNT }, (_, tick) => (
                <span key={tick}>
                  {formatTime(endMs - MAX_SAMPLES * SAMPLE_INTERVAL_MS * (1 - tick / AXIS_TICK_COUNT))}
                </span>
              ))}
              <span>now</span>
            </div>
          </th>
        </tr>
      </thead>
      <tbody>
        {nodes.map((node) => (
          <Row key={node.name} name={node.name} description={describeNode(node, nodes.length === 1)}>
            <Lane node={node} />
          </Row>
        ))}
        <Row name="Write latency" description={describeLatency(latencies)}>
          <div class="scale" aria-hidden="true">
            {LATENCY_LABELS.map((label) => (
              <span key={label}>{label}</span>
            ))}
          </div>
          <Chart height={62} label="Write latency" columns={publish.map(toLatencySegments)} />
        </Row>
        <Row name="Shared" description={`${formatEntryCount(getHovered(shared) ?? sumCounts(shared))} ${period}`}>
          <CountChart counts={shared} label="Entries shared" />
        </Row>
        <Row name="Connections" description={formatCount(connectionCount, 'live connection')}>
          <CountChart counts={listening} label="Live connections" />
        </Row>
      </tbody>
    </table>
  );
}

export function HubScreen(): JSX.Element {
  const overview = state.hubOverview.value;
  useEffect(() => {
    const timer = setInterval(() => document.hidden || void state.loadResource('/v1/hub'), REFRESH_MS);
    return () => clearInterval(timer);
  }, []);

  if (!overview) return <main class="wide-screen" />;

  const [heading, details] = summarizeHealth(overview);
  return (
    <main class="wide-screen hub-screen">
      <div class="verdict" role="status">
        <h1>{heading}</h1>
        <p>{details}</p>
      </div>
      {listAlerts(overview).map(([subject, text]) => (
        <p key={subject + text} class="notice">
          <b>{subject}</b> {text}
        </p>
      ))}
      {overview.hidden_updates?.map(({ origin, id, sequence }) => (
        <p key={sequence} class="notice">
          The hidden entry {origin}/{id} has a <Link href={state.entryHref(sequence)}>new version</Link>.
        </p>
      ))}
      <Charts overview={overview} />
      <PeopleSection {...overview} />
    </main>
  );
}
