// Evaluates panels with Grafana's own code for tables, transformations, overrides, units and links. Only the
// conversion of Prometheus's replies to frames, and the substitution of variables, are imitated here.
//
// usage: node panels.cjs PROMETHEUS_URL UNIX_TIME < panels.json
// It prints a JSON array with the fault of each panel, which is empty for a panel without one.
const assert = require('assert');
const fs = require('fs');
const Module = require('module');

// The libraries expect a browser, and a running Grafana.
global.window = global;
global.addEventListener = () => {};
global.localStorage = {};
global.location = new URL('http://grafana/');
global.navigator ??= {language: 'en-US', languages: ['en-US']};
const load = Module._load;
Module._load = (name, ...rest) =>
  /^(@grafana.runtime|react-use)/.test(name) ? {config: {featureToggles: {}}} : load(name, ...rest);

const grafana = require('@grafana/data');
const {transformV2} = require('result_transformer.cjs');
const {lastValueFrom} = require('rxjs');

const [prometheus, now] = process.argv.slice(2);
const theme = grafana.createTheme();
const units = new Set(grafana.getValueFormats().flatMap(group => group.submenu.map(unit => unit.value)));

const transformers = new Map(Object.values(grafana.standardTransformers).map(t => [t.id, t]));
grafana.standardTransformersRegistry.setInit(() =>
  [...transformers.values()].map(t => ({id: t.id, name: t.id, transformation: async () => t})));

const properties = ['displayName', 'unit', 'thresholds', 'mappings', 'links', 'color', 'noValue'];
const fieldConfigRegistry = new grafana.FieldConfigOptionsRegistry(() =>
  properties.map(id => ({id, path: id, name: id, process: value => value, shouldApply: () => true})));

function replaceVariables(text, variables) {
  const context = variables?.__dataContext?.value;
  return text
    .replace('${__field.labels.network}', () => context.field.labels?.network)
    .replace('${__data.fields.network}', () => grafana.getFieldDisplayValuesProxy(context).network);
}

function toFrame(target, {metric, value, values = [value]}) {
  const displayNameFromDS = target.legendFormat.replace(/{{(\w+)}}/g, (_, label) => metric[label] ?? '');
  const times = values.map(([seconds]) => seconds * 1000);
  const numbers = values.map(([, text]) => Number(text));
  return grafana.createDataFrame({
    refId: target.refId,
    fields: [
      {name: 'Time', type: 'time', values: times},
      {name: 'Value', type: 'number', values: numbers, labels: metric, config: {displayNameFromDS}},
    ],
  });
}

async function queryFrames(target) {
  const query = target.expr.replaceAll('$network', '.*').replace(/\$__(rate_interval|range)/g, '3m');
  const path = target.instant ? 'query' : 'query_range';
  const body = new URLSearchParams({query, time: now, start: now - 900, end: now, step: 60});
  const response = await fetch(`${prometheus}/api/v1/${path}`, {method: 'POST', body});
  const reply = await response.json();
  assert(!reply.error, reply.error);
  const frames = reply.data.result.map(series => toFrame(target, series));
  return frames.length > 0 ? frames : [{refId: target.refId, fields: [], length: 0}];
}

function checkLinks(links = []) {
  for (const {href} of links) {
    assert(!/var-network=(undefined|\$|$)/.test(href), `link without a node: ${href}`);
  }
}

function checkTiles(panel, view) {
  for (const tile of grafana.getFieldDisplayValues({...view, reduceOptions: panel.options.reduceOptions})) {
    assert(tile.display.text, 'empty tile');
    checkLinks(tile.getLinks?.());
  }
}

function checkTable(panel, {data, fieldConfig}) {
  assert(data.length === 1, 'the queries are not merged');
  const [table] = data;
  const shown = table.fields.map(field => grafana.getFieldDisplayName(field, table));
  const titles = fieldConfig.overrides.map(column => column.properties.find(p => p.id === 'displayName').value);
  assert.deepEqual(shown, titles, `wrong columns: expected ${titles}, got ${shown}`);
  for (const {displayName} of panel.options.sortBy) {
    assert(shown.includes(displayName), `sorted by the unknown column ${displayName}`);
  }
  for (const field of table.fields) {
    field.values.forEach(value => field.display(value));
    checkLinks(field.getLinks({valueRowIndex: 0}));
  }
}

function checkGraph(panel, {data}) {
  const legends = new Set();
  for (const line of data.filter(frame => frame.length > 0)) {
    const legend = grafana.getFieldDisplayName(line.fields[1], line, data);
    assert(!legends.has(legend), `two lines have the legend ${legend}`);
    legends.add(legend);
  }
}

async function evaluate(panel) {
  const {targets, transformations = []} = panel;
  const fieldConfig = {defaults: panel.fieldConfig.defaults, overrides: panel.fieldConfig.overrides ?? []};
  const frames = (await Promise.all(targets.map(queryFrames))).flat();
  assert(frames.some(frame => frame.length > 0), 'no data');
  const response = transformV2({data: frames}, {targets, app: 'dashboard'}, {});
  const transformed = await lastValueFrom(grafana.transformDataFrame(transformations, response.data));
  const view = {fieldConfig, fieldConfigRegistry, theme, replaceVariables};
  view.data = grafana.applyFieldOverrides({...view, data: transformed});
  for (const {config} of view.data.flatMap(frame => frame.fields)) {
    assert(!config.unit || units.has(config.unit), `unknown unit ${config.unit}`);
  }
  const checks = {stat: checkTiles, table: checkTable, timeseries: checkGraph};
  checks[panel.type](panel, view);
}

async function main() {
  const faults = [];
  for (const panel of JSON.parse(fs.readFileSync(0))) {
    faults.push(await evaluate(panel).then(() => '', String));
  }
  console.log(JSON.stringify(faults));
}

main();
