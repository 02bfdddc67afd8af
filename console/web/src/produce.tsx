import type { RecordHeader, ScannedRecord } from "./api/schema";
import { Dialog, InputError } from "./dialog";
import { Check, Choice, editedTextOf, Field, textOf } from "./forms";
import { t } from "./i18n";
import { plainText } from "./text";
import { type TopicDetails, topicApi } from "./topic-api";

interface Props {
  topic: TopicDetails;
  /** The record whose content the form starts with. */
  copyOf: ScannedRecord | null;
  onResult: (text: string) => void;
  close: () => void;
}

const encodingOf = (format: string): "text" | "base64" => (format === "base64" ? "base64" : "text");

function parseHeaders(lines: string): RecordHeader[] {
  return lines.split("\n").filter((line) => line.trim() !== "").map((line) => {
    const at = line.indexOf("=");
    if (at < 0) {
      throw new InputError(t("A header must be name=value: {line}", { line: plainText(line) }));
    }
    return { name: line.slice(0, at), value: line.slice(at + 1), encoding: "text" };
  });
}

/** Produces one record. JSON is validated, and sent as it was typed. */
export function ProduceDialog({ topic, copyOf, onResult, close }: Props) {
  const produce = async (fields: FormData) => {
    const format = textOf(fields, "format");
    const key = textOf(fields, "recordKey");
    const value = editedTextOf(fields, "value", copyOf?.payload ?? "");
    const partition = textOf(fields, "toPartition");
    if (format === "json") {
      try {
        JSON.parse(value);
      } catch (failure) {
        throw new InputError(t("The value is not JSON: {message}", { message: (failure as Error).message }));
      }
    }
    // An input drops line breaks, so an unchanged key is taken from the original.
    const result = await topicApi.produce(topic.name, {
      key: copyOf?.key?.replace(/[\r\n]/g, "") === key ? copyOf.key : key || null,
      keyEncoding: encodingOf(textOf(fields, "keyFormat")),
      payload: format === "tombstone" ? null : value,
      encoding: encodingOf(format),
      headers: [...(fields.has("keepHeaders") ? copyOf!.headers : []), ...parseHeaders(textOf(fields, "headers"))],
      ...(partition !== "" && { partition: Number(partition) }),
    });
    if (result.outcome !== "stored") {
      throw new InputError(result.outcome === "unknown" ? t("The record may have been stored: {error}", { error: result.error }) : t("The record was rejected: {error}", { error: result.error }));
    }
    onResult(t("Produced to partition {partition} at offset {offset}.", { partition: result.partition, offset: result.offset }));
  };
  return (
    <Dialog title={t("Produce to {name}", { name: plainText(topic.name) })} action={t("Produce")} close={close} run={produce}>
      <div class="pairs">
        <Field label={t("Key")} name="recordKey" value={copyOf?.key ?? ""} placeholder={t("none")} />
        <Choice label={t("Key format")} name="keyFormat" value={copyOf?.keyEncoding ?? "text"} choices={{ text: t("Text"), base64: "Base64" }} />
        <Field label={t("Partition")} name="toPartition" type="number" value={copyOf?.partition} min={0} max={topic.partitions.length - 1} placeholder={t("by key")} />
        <Choice label={t("Value format")} name="format" value={copyOf?.payload === null ? "tombstone" : (copyOf?.encoding ?? "text")} choices={{ text: t("Text"), json: "JSON", base64: "Base64", tombstone: t("Tombstone (no value)") }} />
      </div>
      <Field label={t("Value")} name="value" rows={9} value={copyOf?.payload ?? ""} />
      <Field label={t("Headers")} name="headers" rows={2} placeholder={t("name=value, one per line")} />
      {copyOf !== null && copyOf.headers.length > 0 && <Check label={t("Keep the headers of the original")} name="keepHeaders" on />}
    </Dialog>
  );
}
