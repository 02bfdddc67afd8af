import { useState } from "preact/hooks";
import type { ScannedRecord, TopicScan } from "./api/schema";
import { errorMessage } from "./dialog";
import { bytes, count, dateTimeMs, pluralize, asInstant } from "./format";
import { Check, Choice, Field, textOf } from "./forms";
import { linkWithParams, setViewParams, useHashLocation } from "./hash-router";
import { clauses, t, verbatim } from "./i18n";
import { PayloadViewer } from "./payload-viewer";
import { ProduceDialog } from "./produce";
import { useRecordScan } from "./record-scan";
import { onRowKeyDown } from "./search";
import { StatusMessage } from "./status-message";
import { Text, ExpandableText } from "./text";
import { type TopicDetails, topicApi } from "./topic-api";

const MAX_FIELD_BYTES = 4 << 20;
const FILTERS = ["contains", "key", "partition", "order", "from", "uncommitted"];

/** A backward scan starts before its offset, but the user expects to see the record that they named. */
function startOf(from: string, backward: boolean): string {
  const start = asInstant(from);
  return backward && /^\d+$/.test(start) ? String(BigInt(start) + 1n) : start || (backward ? "latest" : "earliest");
}

/** Browses, searches and follows the records of all partitions, without affecting consumers. */
export function Records({ topic }: { topic: TopicDetails }) {
  const { params } = useHashLocation();
  const param = (name: string) => params.get(name) ?? "";
  const backward = param("order") === "";
  const query: TopicScan = {
    backward,
    contains: param("contains"),
    uncommitted: param("uncommitted") !== "",
    ...(param("key") !== "" && { key: param("key") }),
    ...(param("partition") !== "" && { partition: Number(param("partition")) }),
  };
  const [epoch, setEpoch] = useState(0);
  const [wantsTail, setWantsTail] = useState(false);
  const [open, setOpen] = useState("");
  const [draft, setDraft] = useState<{ copyOf: ScannedRecord | null } | null>(null);
  const [statusText, setStatusText] = useState("");
  const isTailing = wantsTail && backward && param("from") === "";
  const scan = useRecordScan(topic.name, query, startOf(param("from").trim(), backward), epoch, isTailing && open === "");
  const restart = (view: Record<string, string>) => {
    setViewParams(view, true);
    setOpen("");
    setEpoch(epoch + 1);
  };
  const toggleTail = () => {
    setWantsTail(!isTailing);
    if (!isTailing) {
      restart({ order: "", from: "" });
    }
  };
  return (
    <section aria-label={t("Records")}>
      <form
        key={FILTERS.map(param).join("\n")}
        class="filters"
        onSubmit={(event) => {
          event.preventDefault();
          const fields = new FormData(event.currentTarget);
          restart(Object.fromEntries(FILTERS.map((name) => [name, textOf(fields, name)])));
        }}
      >
        <Field label={t("Contains")} name="contains" value={param("contains")} placeholder={t("text in a key, value or header")} />
        <Field label={t("Exact key")} name="key" value={param("key")} placeholder={t("any")} />
        <Field label={t("Partition")} name="partition" type="number" value={param("partition")} min={0} max={topic.partitions.length - 1} placeholder={t("all")} />
        <Choice label={t("Order")} name="order" value={param("order")} choices={{ "": t("Newest first"), oldest: t("Oldest first") }} />
        <Field label={t("From offset or time")} name="from" value={param("from")} placeholder={verbatim("YYYY-MM-DD hh:mm")} />
        <Check label={t("Uncommitted")} name="uncommitted" on={param("uncommitted") !== ""} />
        <button type="submit" class="primary">{t("Search")}</button>
      </form>
      <StatusMessage text={statusText} />
      <div class="title toolbar">
        <p>
          {clauses(scan.trimmed ? t("The last loaded {records}", { records: pluralize(scan.records.length, "record") }) : pluralize(scan.records.length, "record"), !isTailing && scan.remaining > 0 && t("{count} more to scan", { count: count(scan.remaining) }))}
          {scan.skipped > 0 && <span class="tag warn">{backward ? t("{count} skipped: too many to show, or deleted", { count: count(scan.skipped) }) : t("{count} already deleted", { count: count(scan.skipped) })}</span>}
        </p>
        {isTailing && <span class={open + scan.problem === "" ? "status ok" : "status off"}>{open !== "" ? t("paused while a record is open") : scan.problem === "" ? t("live") : t("retrying")}</span>}
        <div class="buttons">
          <button type="button" onClick={toggleTail}>{isTailing ? t("Stop tail") : t("Live tail")}</button>
          <button type="button" onClick={() => setDraft({ copyOf: null })}>{t("Produce…")}</button>
        </div>
      </div>
      {scan.problem !== "" && <p class="banner bad" role="alert">{scan.problem}</p>}
      {scan.records.length === 0 ? (
        scan.problem === "" && <p class="panel notice">{isTailing ? t("Waiting for records…") : scan.busy ? t("Searching…") : scan.remaining > 0 ? t("No matching records so far.") : t("No matching records.")}</p>
      ) : (
        <div class="panel scroll">
          <table class="stacks records" onKeyDown={onRowKeyDown}>
            <thead>
              <tr>
                <th scope="col">{t("Time")}</th>
                <th scope="col" class="number">{t("Partition")}</th>
                <th scope="col" class="number">{t("Offset")}</th>
                <th scope="col">{t("Key")}</th>
                <th scope="col">{t("Value")}</th>
                <th scope="col" class="number">{t("Size")}</th>
              </tr>
            </thead>
            <tbody>
              {scan.records.flatMap((each) => {
                const id = each.partition + "/" + each.offset;
                const row = <Row key={id} record={each} open={open === id} toggle={() => setOpen(open === id ? "" : id)} />;
                return open === id ? [row, <Details key={id + " details"} topic={topic.name} preview={each} copy={(copyOf) => setDraft({ copyOf })} />] : [row];
              })}
            </tbody>
          </table>
        </div>
      )}
      {!isTailing && scan.remaining > 0 && (
        <p class="pager">
          <button type="button" onClick={scan.busy ? scan.stop : scan.more}>{scan.busy ? t("Stop searching") : t("Load more")}</button>
        </p>
      )}
      {draft !== null && (
        <ProduceDialog
          topic={topic}
          copyOf={draft.copyOf}
          close={() => setDraft(null)}
          onResult={(text) => {
            setStatusText(text);
            restart({});
          }}
        />
      )}
    </section>
  );
}

function FieldText({ value, encoding, absent = t("none"), max }: { value: string | null; encoding: string; absent?: string; max?: number }) {
  return value === null ? <span class="faint">{absent}</span> : <>{encoding === "base64" && <span class="faint">base64 </span>}{max === undefined ? <ExpandableText value={value} /> : <Text value={value} max={max} />}</>;
}

function Row({ record, open, toggle }: { record: ScannedRecord; open: boolean; toggle: () => void }) {
  return (
    <tr>
      <td class="time">
        <button data-row class="row disclose" type="button" aria-expanded={open} onClick={toggle}>{dateTimeMs(record.timeMs)}</button>
      </td>
      <td class="number" data-label={t("partition")}>{record.partition}</td>
      <td class="number" data-label={t("offset")}>{record.offset}</td>
      <td class="key" data-label={t("key")}><FieldText value={record.key} encoding={record.keyEncoding} max={60} /></td>
      <th scope="row" class="value"><FieldText value={record.payload} encoding={record.encoding} absent={t("tombstone")} max={200} /></th>
      <td class="number">{bytes(record.bytes)}</td>
    </tr>
  );
}

function Details({ topic, preview, copy }: { topic: string; preview: ScannedRecord; copy: (record: ScannedRecord) => void }) {
  const [record, setRecord] = useState(preview);
  const [problem, setProblem] = useState("");
  const { partition, offset, payload } = record;
  const loadWhole = async () => {
    try {
      const [whole] = (await topicApi.scan(topic, { partition, from: String(offset), count: 1, uncommitted: true, bodyBytes: MAX_FIELD_BYTES })).items;
      if (whole?.offset === offset) {
        setRecord(whole);
      }
      setProblem(whole?.offset !== offset ? t("The record has been deleted.") : whole.truncated ? t("The record is too large to load whole. Use a Kafka client.") : "");
    } catch (failure) {
      setProblem(errorMessage(failure));
    }
  };
  return (
    <tr class="more-of">
      <td colSpan={6}>
        <div class="whole">
          {payload === null ? <p class="faint">{t("A tombstone has no value.")}</p> : <PayloadViewer title={record.truncated ? t("Value of the truncated record") : t("Value")} value={payload} encoding={record.encoding} isWhole={!record.truncated} />}
          <div>
            <div class="buttons">
              {record.truncated && <button type="button" onClick={() => void loadWhole()}>{t("Load whole record")}</button>}
              <button type="button" disabled={record.truncated} onClick={() => copy(record)}>{t("Produce a copy…")}</button>
            </div>
            {problem !== "" && <p class="bad" role="alert">{problem}</p>}
            <h3>{t("Key")}</h3>
            <p><FieldText value={record.key} encoding={record.keyEncoding} /></p>
            <h3>{t("Headers")}</h3>
            {record.headers.length === 0 && <p class="faint">{t("none")}</p>}
            <table class="fields">
              <tbody>
                {record.headers.map((each, at) => (
                  <tr key={at}>
                    <th scope="row"><Text value={each.name} /></th>
                    <td><FieldText value={each.value} encoding={each.encoding} /></td>
                  </tr>
                ))}
              </tbody>
            </table>
            <a href={recordLink(topic, partition, offset)}>{t("Browse its partition from here")}</a>
          </div>
        </div>
      </td>
    </tr>
  );
}

export function recordLink(topic: string, partition: number, offset: number): string {
  return linkWithParams({ partition: String(partition), order: "oldest", from: String(offset) }, "topics", "topics", topic, "records");
}
