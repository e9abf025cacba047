@_exported public import Martlet
@_exported public import struct RESTServer.RouteRequest
@_exported public import struct RESTServer.RouteResponse
