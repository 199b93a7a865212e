import Foundation
import Support

/// The answer to an instant query (Prometheus HTTP API, `/api/v1/query`): a vector, or a scalar.
enum PrometheusAnswer {
    private struct Document: Decodable {
        struct Body: Decodable {
            var resultType: String
            var result: [Item]
        }

        var data: Body
    }

    private struct Scalar: Decodable {
        struct Body: Decodable {
            var result: Point
        }

        var data: Body
    }

    private struct Item: Decodable {
        var value: Point
    }

    /// `[ time, "value" ]`.
    private struct Point: Decodable {
        var value: Double?

        init(from decoder: any Decoder) throws {
            var list = try decoder.unkeyedContainer()
            _ = try list.decode(Double.self)
            value = Double(try list.decode(String.self))
        }
    }

    static func values(in data: Data) -> [Double]? {
        let decoder = JSONDecoder()
        if let document = try? decoder.decode(Document.self, from: data) {
            return document.data.result.compactMap(\.value.value)
        }
        return tryOrLog { try decoder.decode(Scalar.self, from: data) }.map { [$0.data.result.value].compactMap { $0 } }
    }

    /// Nothing measured is no proof that all is well; neither is a value that is no number.
    static func obstacle(in values: [Double], below: Double?, above: Double?) -> String? {
        if values.isEmpty { return "the query has no value" }
        for value in values {
            if value.isNaN { return "the query's value is no number" }
            if let below, value >= below { return "the query's value is \(value), not below \(below)" }
            if let above, value <= above { return "the query's value is \(value), not above \(above)" }
        }
        return nil
    }
}
